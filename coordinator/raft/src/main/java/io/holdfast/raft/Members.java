package io.holdfast.raft;

import io.holdfast.raft.RaftSettings.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.protocol.RaftPeer;

/**
 * The voting members according to an entry in the log of the group. They are valid until the next entry of this kind.
 *
 * @param term     of that entry
 * @param index    of that entry in the log of the group; -1 for the founding members
 * @param peers    the voters
 * @param previous during a change, the members before it: a majority of these is needed as well; else empty
 */
public record Members(long term, long index, List<Peer> peers, List<Peer> previous) {

    /** Enough for nine members with the longest names and addresses, and nine previous ones. */
    static final int MAX_CHARS = 64 << 10;

    private static final Pattern TEXT = Pattern.compile("(\\d{1,18}) (-?\\d{1,18}) (\\S+) (\\S+)");
    private static final String NO_PEERS = "-";
    private static final String BETWEEN_PEERS = ";";
    private static final String BETWEEN_PARTS = ",";
    private static final int PARTS = 3;

    public Members {
        peers = List.copyOf(peers);
        previous = List.copyOf(previous);
        if (term < 0 || index < -1 || peers.isEmpty()) {
            throw new IllegalArgumentException(
                    "invalid membership: term=" + term + " index=" + index + " peers=" + peers);
        }
    }

    /** The founding members of a group. */
    static Members founding(List<Peer> peers) {
        return new Members(0, -1, peers, List.of());
    }

    static Members of(long term, long index, RaftConfigurationProto entry) {
        return new Members(term, index, peers(entry.getPeersList()), peers(entry.getOldPeersList()));
    }

    private static List<Peer> peers(List<RaftPeerProto> peers) {
        return peers.stream().map(peer -> Peer.of(peer.getId().toStringUtf8(), peer.getAddress(),
                peer.getClientAddress())).toList();
    }

    /** Whether no change is under way. */
    public boolean isStable() {
        return previous.isEmpty();
    }

    /** Whether a node of that id is one of the voters. */
    public boolean has(String id) {
        return peers.stream().anyMatch(peer -> peer.id().equals(id));
    }

    /** The entry in the format of Ratis. */
    LogEntryProto entry() {
        RaftConfigurationProto.Builder both = RaftConfigurationProto.newBuilder();
        peers.forEach(peer -> both.addPeers(ratis(peer).getRaftPeerProto()));
        previous.forEach(peer -> both.addOldPeers(ratis(peer).getRaftPeerProto()));
        return LogEntryProto.newBuilder().setTerm(term).setIndex(index).setConfigurationEntry(both).build();
    }

    /** A peer in the format of Ratis. Its API address goes where Ratis keeps an address for its clients. */
    static RaftPeer ratis(Peer peer) {
        RaftPeer.Builder made = RaftPeer.newBuilder().setId(peer.id()).setAddress(peer.address());
        return peer.api().isEmpty() ? made.build() : made.setClientAddress(peer.api()).build();
    }

    /** One line that {@link #parse} reads. */
    public String text() {
        return term + " " + index + " " + text(peers) + " " + text(previous);
    }

    private static String text(List<Peer> peers) {
        return peers.isEmpty()
                ? NO_PEERS
                : String.join(BETWEEN_PEERS, peers.stream()
                        .map(peer -> String.join(BETWEEN_PARTS, peer.id(), peer.address(), peer.api())).toList());
    }

    /** @throws IllegalArgumentException if {@link #text} did not create it */
    public static Members parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (text.length() > MAX_CHARS || !parts.matches()) {
            throw new IllegalArgumentException("invalid member list");
        }
        return new Members(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)), parse(parts.group(3), false),
                parse(parts.group(4), true));
    }

    private static List<Peer> parse(String text, boolean mayBeEmpty) {
        List<Peer> peers = new ArrayList<>();
        if (mayBeEmpty && text.equals(NO_PEERS)) {
            return peers;
        }
        for (String each : text.split(BETWEEN_PEERS, -1)) {
            String[] parts = each.split(BETWEEN_PARTS, -1);
            if (parts.length != PARTS) {
                throw new IllegalArgumentException("invalid member: " + each);
            }
            peers.add(Peer.of(parts[0], parts[1], parts[2]));
        }
        return peers;
    }
}
