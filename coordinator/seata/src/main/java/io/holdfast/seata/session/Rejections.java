package io.holdfast.seata.session;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts connections that are closed for a reason, and logs each reason once. Thread-safe. */
final class Rejections {

    private static final Logger LOG = LoggerFactory.getLogger(Rejections.class);
    private static final int MAX_LOGGED = 1_000;
    private static final Pattern NUMBER = Pattern.compile("-?\\d+");

    private final Set<String> logged = ConcurrentHashMap.newKeySet();
    private final Counter closed;

    Rejections(MeterRegistry registry) {
        closed = Counter.builder("holdfast.seata.connections.rejected")
                .description("Seata connections closed because of their address, their input or the connection limit")
                .register(registry);
    }

    void closed(String host, String why) {
        closed.increment();
        logOnce(host, "closed a Seata connection: " + why);
    }

    /** Clients reconnect every few seconds, with the same result. */
    void logOnce(String host, String text) {
        if (logged.size() < MAX_LOGGED && logged.add(host + NUMBER.matcher(text).replaceAll(""))) {
            LOG.atWarn().addKeyValue("client", host).log(text);
        }
    }
}
