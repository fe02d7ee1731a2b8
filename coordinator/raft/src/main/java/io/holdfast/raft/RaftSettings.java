package io.holdfast.raft;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Settings of one node's part of a {@link RaftLog}.
 *
 * @param id                of this node, one of the peers
 * @param peers             the founding members, including this node, the same on every node. An existing log names the
 *                          members itself ({@link Members}); this node may have to be added yet
 * @param directory         of this node's part; created if it does not exist
 * @param group             the group of the log, the same on every node: peers of different groups refuse each other.
 *                          An existing log names its group itself ({@link RaftLog#group})
 * @param minElectionMillis a follower that hears nothing from a leader for a time between this and the next value
 *                          starts an election. A leader sends at least every half of this
 * @param maxElectionMillis a leader that hears nothing from a majority for this time steps down
 * @param segmentBytes      size of one file of the log
 * @param maxLogBytes       maximum size of the entries after the last release. The disk needs more: see
 *                          {@link #keptBytes}
 * @param maxEntryBytes     maximum payload of one entry
 * @param tls               how peers authenticate each other; null for plain text, which accepts any client
 */
public record RaftSettings(String id, List<Peer> peers, Path directory, UUID group, int minElectionMillis,
        int maxElectionMillis, long segmentBytes, long maxLogBytes, int maxEntryBytes, @Nullable PeerTls tls) {

    public static final int DEFAULT_MIN_ELECTION_MILLIS = 1_000;
    public static final int DEFAULT_MAX_ELECTION_MILLIS = 2_000;
    public static final long DEFAULT_SEGMENT_BYTES = 32L << 20;
    /** As for the log of a single node. */
    public static final long DEFAULT_MAX_LOG_BYTES = 4L << 30;
    /** As for the log of a single node. */
    public static final int DEFAULT_MAX_ENTRY_BYTES = 8 << 20;

    /** Ids are also parts of file names, metrics and log lines. */
    private static final Pattern ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_.-]{0,63}");
    /** With less, a busy machine loses its leader again and again. */
    private static final int LEAST_ELECTION_MILLIS = 100;
    private static final int MOST_ELECTION_MILLIS = 60_000;
    private static final long MIN_SEGMENT_BYTES = 64L << 10;
    private static final long MAX_SEGMENT_BYTES = 1L << 30;
    private static final int MIN_ENTRY_BYTES = 4 << 10;
    /** An entry travels as one message and is held in memory several times. */
    private static final int MAX_ENTRY_BYTES = 64 << 20;
    private static final long MAX_KEPT_BYTES = 64L << 20;

    /**
     * One voter.
     *
     * @param host name or address at which this peer listens and the others reach it
     * @param api  address for requests beside the log: stored and passed on unchanged; empty if there are none
     */
    public record Peer(String id, String host, int port, String api) {

        private static final Pattern HOST = Pattern.compile("[^\\s,;]{1,255}");
        private static final Pattern API = Pattern.compile("[\\x21-\\x7e&&[^,;]]{0,512}");
        private static final Pattern ADDRESS = Pattern.compile("(?:\\[([^\\[\\]]+)]|([^:]+)):(\\d{1,5})");

        public Peer {
            if (!ID.matcher(id).matches()) {
                throw new IllegalArgumentException("peer id=" + id + " must match " + ID);
            }
            if (!HOST.matcher(host).matches()) {
                throw new IllegalArgumentException("host of peer " + id + " must match " + HOST);
            }
            if (!API.matcher(api).matches()) {
                throw new IllegalArgumentException("api of peer " + id + " must match " + API);
            }
            inRange("port of peer " + id, port, 1, 65_535);
        }

        /** A peer without an address for other requests. */
        public Peer(String id, String host, int port) {
            this(id, host, port, "");
        }

        /**
         * @param address as created by {@link #address}
         * @throws IllegalArgumentException if it is not host and port
         */
        static Peer of(String id, String address, String api) {
            Matcher parts = ADDRESS.matcher(address);
            if (!parts.matches()) {
                throw new IllegalArgumentException("address=" + address + " of peer " + id + " must be host:port");
            }
            String host = parts.group(1) == null ? parts.group(2) : parts.group(1);
            return new Peer(id, host, Integer.parseInt(parts.group(3)), api);
        }

        /** As {@code host:port}. */
        public String address() {
            return host.contains(":") ? "[" + host + "]:" + port : host + ":" + port;
        }
    }

    public RaftSettings {
        peers = List.copyOf(peers);
        inRange("number of peers", peers.size(), 1, Reconfiguration.MAX_MEMBERS);
        Set<String> ids = new HashSet<>();
        Set<String> addresses = new HashSet<>();
        for (Peer peer : peers) {
            if (!ids.add(peer.id())) {
                throw new IllegalArgumentException("peer id=" + peer.id() + " must be unique");
            }
            if (!addresses.add(peer.address())) {
                throw new IllegalArgumentException("address " + peer.address() + " of peer " + peer.id()
                        + " must be unique");
            }
        }
        if (!ids.contains(id)) {
            throw new IllegalArgumentException("id=" + id + " must be one of the peers " + ids);
        }
        inRange("minElectionMillis", minElectionMillis, LEAST_ELECTION_MILLIS, MOST_ELECTION_MILLIS);
        inRange("maxElectionMillis", maxElectionMillis, minElectionMillis + 1L, MOST_ELECTION_MILLIS);
        inRange("segmentBytes", segmentBytes, MIN_SEGMENT_BYTES, MAX_SEGMENT_BYTES);
        inRange("maxEntryBytes", maxEntryBytes, MIN_ENTRY_BYTES, MAX_ENTRY_BYTES);
        inRange("maxLogBytes", maxLogBytes, 4L * maxEntryBytes, Long.MAX_VALUE);
    }

    /**
     * Files in PEM, read at the start. Both peers of a connection show their certificate and require that the same
     * authority has signed the other one. The connecting peer also requires that it names the host of the other.
     *
     * @param certificate of this node, with the chain to the authority
     * @param key         of the certificate, PKCS#8
     * @param authority   certificates that sign for the peers of this group, and for no other node
     */
    public record PeerTls(Path certificate, Path key, Path authority) {}

    /** Without TLS. */
    public RaftSettings(String id, List<Peer> peers, Path directory, UUID group, int minElectionMillis,
            int maxElectionMillis, long segmentBytes, long maxLogBytes, int maxEntryBytes) {
        this(id, peers, directory, group, minElectionMillis, maxElectionMillis, segmentBytes, maxLogBytes,
                maxEntryBytes, null);
    }

    /** With all defaults. */
    public static RaftSettings of(String id, List<Peer> peers, Path directory, UUID group) {
        return new RaftSettings(id, peers, directory, group, DEFAULT_MIN_ELECTION_MILLIS, DEFAULT_MAX_ELECTION_MILLIS,
                DEFAULT_SEGMENT_BYTES, DEFAULT_MAX_LOG_BYTES, DEFAULT_MAX_ENTRY_BYTES);
    }

    public RaftSettings withSegmentBytes(long newSegmentBytes) {
        return new RaftSettings(id, peers, directory, group, minElectionMillis, maxElectionMillis, newSegmentBytes,
                maxLogBytes, maxEntryBytes, tls);
    }

    public RaftSettings withTls(@Nullable PeerTls newTls) {
        return new RaftSettings(id, peers, directory, group, minElectionMillis, maxElectionMillis, segmentBytes,
                maxLogBytes, maxEntryBytes, newTls);
    }

    private static void inRange(String what, long value, long min, long max) {
        if (value < min || value > max) {
            throw new IllegalArgumentException(what + "=" + value + " must be from " + min + " to " + max);
        }
    }

    /** This node as the others see it. */
    Peer self() {
        return peers.stream().filter(peer -> peer.id().equals(id)).findFirst().orElseThrow();
    }

    /** Bytes of released entries that are kept for slow followers. */
    long keptBytes() {
        return Math.min(MAX_KEPT_BYTES, maxLogBytes / 4);
    }
}
