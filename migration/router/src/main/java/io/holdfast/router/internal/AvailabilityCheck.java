package io.holdfast.router.internal;

import io.holdfast.router.engine.Engine;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.rules.Rules;
import io.holdfast.router.rules.RulesException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Keeps a change of rules from moving traffic onto an unavailable engine.
 *
 * @param upstreams the names of the upstreams, starting with the default one
 * @param outage    returns why the named upstream is unavailable
 */
public record AvailabilityCheck(List<String> upstreams, Function<String, Optional<String>> outage) {

    private static final String PROBE_GID = "holdfast-migration-probe";

    /** Returns why an engine is unavailable. Uses a query, because dtm responds to a ping even while its store is down. */
    public static Optional<String> probe(String name, Engine engine) {
        try {
            engine.find(PROBE_GID);
            return Optional.empty();
        } catch (EngineException e) {
            return Optional.of(name + " is unavailable: " + e.getMessage());
        }
    }

    /** Returns why a valid document must not replace the stored one. Engines that only keep or lose traffic are not probed. */
    public Optional<String> obstacle(String stored, String document) {
        return receivers(stored, document).map(outage).flatMap(Optional::stream).findFirst();
    }

    /** Like {@link #obstacle}, but probes only the engines whose requests cannot fail over: the old one and the default one. */
    public Optional<String> obstacleWithoutFailover(String stored, String document) {
        String fallback = Rules.parse(document).fallback();
        return receivers(stored, document).filter(name -> name.equals(upstreams.get(0)) || name.equals(fallback))
                .map(outage).flatMap(Optional::stream).findFirst();
    }

    private Stream<String> receivers(String stored, String document) {
        return TrafficShift.receivers(baseline(stored), Rules.parse(document), upstreams.get(0)).stream()
                .filter(upstreams::contains);
    }

    /** Routers skip an invalid document, so it does not say where the traffic is. Every upstream then counts as a receiver. */
    private Rules baseline(String stored) {
        Rules nowhere = new Rules("", List.of(), "", null);
        try {
            Rules rules = Rules.parse(stored);
            return upstreams.containsAll(rules.upstreams()) ? rules : nowhere;
        } catch (RulesException e) {
            return nowhere;
        }
    }
}
