package io.holdfast.server.audit;

import io.holdfast.server.process.JsonLines;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/** Writes to the logger {@code audit}. Thread-safe. */
public final class AuditLog {

    private static final Logger LOG = LoggerFactory.getLogger(JsonLines.AUDIT_LOGGER);
    private static final int FORMAT_VERSION = 1;
    private static final int REFUSALS_PER_SECOND = 10;
    /** A server without a token accepts any name, so the number of names needs a limit. */
    private static final int MAX_NAMES_PER_SECOND = 10_000;
    /** This many gids of the maximum length fit into half a log line. */
    private static final int GIDS_PER_LINE = 60;
    private static final String UNKNOWN = "";

    private final InstantSource clock;
    private final Map<String, Integer> refusals = new HashMap<>();
    private long second;
    private long suppressed;

    public AuditLog(InstantSource clock) {
        this.clock = clock;
    }

    /** Records a command before it is executed. */
    public void started(AuditEvent event) {
        finished(event, "started");
    }

    /** Records the result of a command. A long list of gids continues on further lines. */
    public void finished(AuditEvent event, String result) {
        for (int first = 0; first == 0 || first < event.gids().size(); first += GIDS_PER_LINE) {
            line(event, first, result).log("audit");
        }
    }

    /** Records a refusal, or only counts it if the token has used up its lines for this second. */
    public void refused(AuditEvent event, String why) {
        if (admits(Objects.requireNonNullElse(event.token(), UNKNOWN))) {
            line(event, 0, "refused").addKeyValue("why", why).log("audit");
        }
    }

    /** Returns the number of refusals that were not written. */
    public synchronized long suppressed() {
        return suppressed;
    }

    private synchronized boolean admits(String token) {
        long now = clock.instant().getEpochSecond();
        if (now != second) {
            second = now;
            refusals.clear();
        }
        String name = refusals.size() < MAX_NAMES_PER_SECOND || refusals.containsKey(token) ? token : UNKNOWN;
        if (refusals.merge(name, 1, Integer::sum) <= REFUSALS_PER_SECOND) {
            return true;
        }
        suppressed++;
        return false;
    }

    private LoggingEventBuilder line(AuditEvent event, int firstGid, String result) {
        List<String> gids = event.gids().subList(firstGid, Math.min(event.gids().size(), firstGid + GIDS_PER_LINE));
        return LOG.atInfo().addKeyValue("v", FORMAT_VERSION).addKeyValue("time", clock.instant())
                .addKeyValue("address", event.address())
                .addKeyValue("token", Objects.requireNonNullElse(event.token(), UNKNOWN))
                .addKeyValue("actor", Objects.requireNonNullElse(event.actor(), UNKNOWN))
                .addKeyValue("command", event.command()).addKeyValue("gids", new JsonLines.TextArray(gids))
                .addKeyValue("reason", Objects.requireNonNullElse(event.reason(), "")).addKeyValue("result", result);
    }
}
