package io.holdfast.raft;

import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** The properties of Ratis. Those that are not set here keep its defaults. */
final class RatisProperties {

    /** Room for what Ratis and the header add to a payload. */
    private static final int ENVELOPE_BYTES = 64 << 10;
    private static final int MIB = 1 << 20;
    private static final int CACHED_SEGMENTS = 2;
    private static final long PREALLOCATED_BYTES = 4L << 20;
    /** The first election of a group of one has no other node to wait for. */
    private static final int ALONE_ELECTION_MILLIS = 20;
    private static final int REQUEST_TIMEOUT_MILLIS = 3_000;
    /** Every proposal has a new id, so no reply is ever requested again. */
    private static final int RETRY_CACHE_MILLIS = 1_000;

    /**
     * How a leader retries an unreachable peer, in the format of Ratis: ten times quickly, then at a fixed interval for
     * ever.
     */
    private static final String RETRIES = "10ms,10, %dms," + Integer.MAX_VALUE;

    private static final int STAGING_ELECTIONS = 10;
    private static final int STAGING_GAP_ENTRIES = 32;

    private RatisProperties() {
    }

    /** @param isAlone whether there is no other member, as far as this node knows */
    static RaftProperties of(RaftSettings settings, RaftDirectory directory, boolean isAlone) {
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.ratisRoot().toFile()));
        setNetwork(properties, settings);
        setTimes(properties, settings, isAlone);
        setLog(properties, settings);
        return properties;
    }

    private static void setNetwork(RaftProperties properties, RaftSettings settings) {
        RaftConfigKeys.Rpc.setType(properties, new ObservedGrpc());
        GrpcConfigKeys.Server.setHost(properties, settings.self().host());
        GrpcConfigKeys.Server.setPort(properties, settings.self().port());
        GrpcConfigKeys.setMessageSizeMax(properties, SizeInBytes.valueOf(entryLimit(settings) + 2L * MIB));
    }

    private static void setTimes(RaftProperties properties, RaftSettings settings, boolean alone) {
        TimeDuration min = millis(settings.minElectionMillis());
        TimeDuration max = millis(settings.maxElectionMillis());
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, min);
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, millis(longestPeriod(settings)));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, alone ? millis(ALONE_ELECTION_MILLIS) : min);
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties,
                alone ? millis(2 * ALONE_ELECTION_MILLIS) : max);
        RaftServerConfigKeys.Rpc.setRequestTimeout(properties, millis(REQUEST_TIMEOUT_MILLIS));
        // For this time a leader that lost its majority does not stand for election, and a process that was suspended
        // for longer stops leading. The default of 10 seconds is longer than clients wait for a new leader.
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, max);
        // A new node that is silent for this time is given up. It may be restarting, with a snapshot that it has
        // installed.
        RaftServerConfigKeys.setStagingTimeout(properties, millis(STAGING_ELECTIONS * settings.maxElectionMillis()));
        // Entries are few and large, and a new node counts from then on.
        RaftServerConfigKeys.setStagingCatchupGap(properties, STAGING_GAP_ENTRIES);
        // A node that is back counts again within one heartbeat. By default, Ratis would wait up to 7.5 s after half a
        // minute, and a second failure in that time would stop the group.
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties,
                String.format(Locale.ROOT, RETRIES, Math.max(1, settings.minElectionMillis() / 4)));
        // A process that was suspended continues and finds the new leader; by default, Ratis would close it after a
        // minute.
        RaftServerConfigKeys.setCloseThreshold(properties, TimeDuration.valueOf(10_000, TimeUnit.DAYS));
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties, millis(RETRY_CACHE_MILLIS));
    }

    /**
     * A follower of Ratis draws a random period. At its end, it checks whether it has heard the leader during the
     * period, so it notices a lost leader after one to two periods. Twice the longest period is the configured maximum,
     * unless the periods of followers would then be too similar and they would stand for election at the same time.
     */
    private static int longestPeriod(RaftSettings settings) {
        int min = settings.minElectionMillis();
        int max = settings.maxElectionMillis();
        return Math.max(max / 2, min + Math.max(1, (max - min) / 4));
    }

    private static void setLog(RaftProperties properties, RaftSettings settings) {
        int entryLimit = entryLimit(settings);
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(settings.segmentBytes()));
        RaftServerConfigKeys.Log.setPreallocatedSize(properties,
                SizeInBytes.valueOf(Math.min(PREALLOCATED_BYTES, settings.segmentBytes())));
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, CACHED_SEGMENTS);
        RaftServerConfigKeys.Log.setSegmentCacheSizeMax(properties,
                SizeInBytes.valueOf(CACHED_SEGMENTS * Math.max(settings.segmentBytes(), entryLimit)));
        // The largest entry must fit into a message, the write buffer and the bounds of the queues.
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, SizeInBytes.valueOf(entryLimit));
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, SizeInBytes.valueOf(entryLimit + 1_024L));
        RaftServerConfigKeys.Log.setQueueByteLimit(properties, SizeInBytes.valueOf(4L * entryLimit));
        RaftServerConfigKeys.Write.setByteLimit(properties, SizeInBytes.valueOf(4L * entryLimit));
        // An entry counts as written when it is synced. These are the defaults; they must stay.
        RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, false);
        RaftServerConfigKeys.Log.setAsyncFlushEnabled(properties, false);
        // Otherwise, Ratis appends an entry after each committed one, to know the commit index after a restart: one
        // more sync each time. The next leader finds the commit index without it.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        // LogScan cuts off torn entries before Ratis reads the files; Ratis must not drop any itself.
        RaftServerConfigKeys.Log.setCorruptionPolicy(properties, RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION);
        // The engine takes the snapshots: Ratis neither takes nor copies any, and purges only on request.
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, false);
        RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(properties, false);
        RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
    }

    /** Whole mebibytes, because some bounds of Ratis are counted in them. */
    private static int entryLimit(RaftSettings settings) {
        return (settings.maxEntryBytes() + ENVELOPE_BYTES + MIB - 1) / MIB * MIB;
    }

    private static TimeDuration millis(int millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }
}
