package io.holdfast.node.config;

import io.holdfast.config.ConfigException;

/**
 * The processes that call participants. Immutable and valid.
 *
 * @param required   whether calls wait for a worker; otherwise the server makes them itself while there is none
 * @param leastLocal how many workers the server always starts itself
 * @param mostLocal  how many it starts at most, under load; 0 for none
 * @param localSlots how many calls each of them makes at the same time
 * @param isPaused   whether no process calls any participant
 * @param minExternal the minimum that the server requests from an external autoscaler
 * @param maxExternal the maximum; 0 for no external scaling
 */
public record WorkersConfig(boolean required, int leastLocal, int mostLocal, int localSlots, boolean isPaused,
        int minExternal, int maxExternal) {

    static final int DEFAULT_SLOTS = 64;
    /** The server makes all calls itself until a worker connects. */
    public static final WorkersConfig NONE = new WorkersConfig(false, 0, 0, DEFAULT_SLOTS, false, 1, 0);
    /** A machine that needs more should leave the calls to other machines. */
    static final int MOST = 64;
    static final int MAX_EXTERNAL = 1_000;

    public WorkersConfig {
        if (minExternal > Math.max(1, maxExternal)) {
            throw ConfigException.of(Setting.WORKERS_ELSEWHERE_LEAST, minExternal,
                    "1 to " + Setting.WORKERS_ELSEWHERE_MOST.key() + ", which is " + maxExternal);
        }
        if (maxExternal > 0 && mostLocal > 0) {
            throw ConfigException.of(Setting.WORKERS_ELSEWHERE_MOST, maxExternal,
                    "0 if " + Setting.WORKERS_LOCAL_MAX.key() + " is set: only one autoscaler can control the workers");
        }
        if (mostLocal > 0 && leastLocal == 0 && !required) {
            throw ConfigException.of(Setting.WORKERS_LOCAL_MIN, leastLocal,
                    "at least 1 unless " + Setting.WORKERS_REQUIRED.key()
                            + " is set: otherwise the server would make all calls itself and never start a worker");
        }
        if (leastLocal > mostLocal) {
            throw ConfigException.of(Setting.WORKERS_LOCAL_MIN, leastLocal,
                    "0 to " + Setting.WORKERS_LOCAL_MAX.key() + ", which is " + mostLocal);
        }
    }

    /** Whether the server starts workers. */
    public boolean startsLocal() {
        return mostLocal > 0;
    }
}
