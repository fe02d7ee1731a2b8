package io.holdfast.bench.wire;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.components.HoldfastServer;
import java.io.IOException;
import java.net.Socket;
import java.time.Instant;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The times of a start, in milliseconds. The port opens while the engine recovers.
 *
 * @param portOpenMillis   from the start of the process until its port accepted a connection
 * @param recoveryAtMillis from the start of the process until recovery began: the start of the JVM and loading of classes
 * @param recoveredMillis  duration of the recovery according to the server's log: reading store and log, rebuilding the state, writing the
 *                         first entry
 * @param storeMillis      the part for the last snapshot
 * @param logMillis        the part for the log
 * @param totalMillis      from the start of the process until a begin and a decision were acknowledged
 * @param cpuMillis        processor time of the server until then; on a busy machine it is more reliable
 */
public record FirstDecision(double portOpenMillis, double recoveryAtMillis, double recoveredMillis, double storeMillis,
        double logMillis, double totalMillis, double cpuMillis) {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long LIMIT_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final int TIMEOUT_SECONDS = 3_600;

    /** The time after the port was open and the engine had recovered. */
    public double decisionMillis() {
        return totalMillis - Math.max(portOpenMillis, recoveryAtMillis + recoveredMillis);
    }

    /** Repeats the requests until the server has taken a decision. */
    public static FirstDecision await(HoldfastServer server) throws IOException {
        long startedWallMillis = System.currentTimeMillis() - (long) millisSince(server);
        long giveUpAt = server.process().startedNanos() + LIMIT_NANOS;
        while (!isOpen(server)) {
            pause(server, giveUpAt);
        }
        double portOpen = millisSince(server);
        String gid = new Gids().next();
        while (!isDecided(server, gid)) {
            pause(server, giveUpAt);
        }
        double total = millisSince(server);
        double cpuMillis = server.process().cpuNanos() / 1e6;
        JsonNode event = recovered(server.process().output());
        double recovered = event.path("millis").asDouble();
        double recoveredAt = Instant.parse(event.path("timestamp").asText()).toEpochMilli()
                - startedWallMillis;
        return new FirstDecision(portOpen, recoveredAt - recovered, recovered, event.path("storeMillis").asDouble(),
                event.path("logMillis").asDouble(), total, cpuMillis);
    }

    private static boolean isOpen(HoldfastServer server) {
        try (Socket socket = new Socket()) {
            socket.connect(server.address());
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** During the start any answer means: not yet. The gid is always the same, so repeating is harmless. */
    private static boolean isDecided(HoldfastServer server, String gid) {
        try (DtmWire wire = new DtmWire(server.address())) {
            wire.prepareTcc(gid, TIMEOUT_SECONDS);
            wire.submitTcc(gid);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    private static void pause(HoldfastServer server, long giveUpAtNanos) throws IOException {
        server.process().requireAlive();
        if (System.nanoTime() - giveUpAtNanos > 0) {
            throw server.process()
                    .failure("made no decision within " + TimeUnit.NANOSECONDS.toSeconds(LIMIT_NANOS) + " s");
        }
        LockSupport.parkNanos(POLL_NANOS);
    }

    private static double millisSince(HoldfastServer server) {
        return (System.nanoTime() - server.process().startedNanos()) / 1e6;
    }

    /** The log line in which the server reports its recovery. */
    private static JsonNode recovered(String printed) throws IOException {
        for (String line : printed.lines().filter(l -> l.startsWith("{")).toList()) {
            try {
                JsonNode event = JSON.readTree(line);
                if (event.path("message").asText().equals("recovered")) {
                    return event;
                }
            } catch (JsonProcessingException e) {
                // This line is not completely written yet.
            }
        }
        throw new IOException("the server did not report its recovery:\n" + printed);
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT,
                "%,.0f ms, %,.0f ms of CPU (port open after %,.0f; recovery began after %,.0f and took %,.0f: store %,.0f, log %,.0f;"
                        + " then %,.0f to the decision)",
                totalMillis, cpuMillis, portOpenMillis, recoveryAtMillis, recoveredMillis, storeMillis, logMillis,
                decisionMillis());
    }
}
