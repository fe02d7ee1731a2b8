package io.holdfast.node.engine;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/** Logs repeated warnings only now and then, with the number of repetitions. Thread-safe. */
final class RepeatedWarnings {

    private static final long AGAIN_NANOS = TimeUnit.MINUTES.toNanos(1);
    /** Other nodes put their names into warnings, so the number of different ones is unlimited. */
    private static final int MOST = 100;

    private final Logger log;
    private final Map<String, Said> said = new HashMap<>();

    private static final class Said {
        private long atNanos = System.nanoTime();
        private long since;
    }

    RepeatedWarnings(Logger log) {
        this.log = log;
    }

    synchronized void say(String what) {
        // The port of a connecting node differs each time.
        String key = what.replaceAll(":\\d+ ", " ");
        Said before = said.get(key);
        if (before != null && System.nanoTime() - before.atNanos < AGAIN_NANOS) {
            before.since++;
            return;
        }
        if (said.size() >= MOST) {
            said.clear();
        }
        said.put(key, new Said());
        log.atWarn().addKeyValue("repeated", before == null ? 0 : before.since).log(what);
    }
}
