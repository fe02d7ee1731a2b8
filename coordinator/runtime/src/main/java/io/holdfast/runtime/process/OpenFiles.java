package io.holdfast.runtime.process;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * Divides the files that this process may open ({@code ulimit -n}). Every connection needs one. Clients and participants must never use
 * those that the log and the store need: a store that cannot open a file ends the process.
 *
 * @param allowed     the limit of the system
 * @param connections of clients, workers and other nodes to this server
 * @param calls       simultaneous calls to participants
 */
public record OpenFiles(long allowed, int connections, int calls) {

    /** More than the limits of the server can use. */
    public static final long ENOUGH = 65_536;
    /** With fewer, the client pools of some dozen services exhaust the connections. */
    private static final long FEW = 8_192;
    /** With fewer, hardly any connections are left. */
    public static final long LEAST = 512;

    /** For jars, the log, pipes, event loops, the connections between the nodes of a group, and a running backup. */
    private static final long OWN = 256;
    /** For the store, which keeps its tables open. */
    private static final long MOST_OF_STORE = 1_000;
    private static final int STORE_SHARE = 8;
    private static final int MOST_CONNECTIONS = 10_000;
    private static final int MOST_CALLS = 4_096;

    private static final OpenFiles OF_THIS_PROCESS = share(
            ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                    ? unix.getMaxFileDescriptorCount()
                    : ENOUGH);

    public static OpenFiles ofThisProcess() {
        return OF_THIS_PROCESS;
    }

    /** Half of the rest is for incoming connections, half for calls: each call may leave one idle connection. */
    static OpenFiles share(long allowed) {
        long left = Math.max(4, allowed - OWN - Math.min(MOST_OF_STORE, allowed / STORE_SHARE));
        return new OpenFiles(allowed, (int) Math.min(MOST_CONNECTIONS, left / 2), (int) Math.min(MOST_CALLS, left / 4));
    }

    /** Whether an operator should raise the limit. */
    public boolean areFew() {
        return allowed < FEW;
    }
}
