package io.holdfast.move.topics;

import io.holdfast.move.dtm.DtmClient;
import io.holdfast.move.dtm.DtmSubscriber;
import io.holdfast.router.engine.EngineException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The topic subscriptions of a source and a target engine. Thread-safe; every call queries both engines. */
public final class Topics {

    /**
     * A topic whose messages would reach different subscribers on the two engines.
     *
     * @param missing subscribed only on the source
     * @param extra   subscribed only on the target
     */
    public record Difference(String topic, List<DtmSubscriber> missing, List<DtmSubscriber> extra) {

        /** Describes the difference for an operator. */
        public String text() {
            return "topic " + topic + ":" + only("old", missing) + (missing.isEmpty() || extra.isEmpty() ? "" : ";")
                    + only("new", extra);
        }

        private static String only(String engine, List<DtmSubscriber> subscribers) {
            return subscribers.isEmpty()
                    ? ""
                    : " only the " + engine + " engine has "
                            + subscribers.stream().map(DtmSubscriber::url).collect(Collectors.joining(", "));
        }
    }

    /** The number of copied subscriptions, and a message for each one that the target rejected. */
    public record Copied(int count, List<String> problems) {}

    private final DtmClient source;
    private final DtmClient target;

    public Topics(DtmClient source, DtmClient target) {
        this.source = source;
        this.target = target;
    }

    /** Returns the source's topics that have other subscribers on the target, sorted by name. */
    public List<Difference> differences() throws EngineException {
        Map<String, List<DtmSubscriber>> wanted = source.topics();
        Map<String, List<DtmSubscriber>> present = wanted.isEmpty() ? Map.of() : target.topics();
        List<Difference> differences = new ArrayList<>();
        wanted.forEach((topic, subscribers) -> {
            List<DtmSubscriber> others = present.getOrDefault(topic, List.of());
            if (!addresses(subscribers).equals(addresses(others))) {
                differences.add(new Difference(topic, without(subscribers, others), without(others, subscribers)));
            }
        });
        return differences;
    }

    /** Adds the missing subscriptions to the target, in the source's order. Idempotent; never removes a subscription. */
    public Copied copy() throws EngineException {
        int count = 0;
        List<String> problems = new ArrayList<>();
        for (Difference difference : differences()) {
            // With only some of its subscribers, a topic would accept messages that the others never receive.
            Map<String, String> rejected = target
                    .rejectedAddresses(difference.missing().stream().map(DtmSubscriber::url).toList());
            rejected.forEach((url, reason) -> problems.add(problem(difference, url, reason)));
            if (!rejected.isEmpty()) {
                continue;
            }
            for (DtmSubscriber subscriber : difference.missing()) {
                Optional<String> rejection = target.subscribe(difference.topic(), subscriber);
                rejection.ifPresent(reason -> problems.add(problem(difference, subscriber.url(), reason)));
                count += rejection.isEmpty() ? 1 : 0;
            }
        }
        return new Copied(count, problems);
    }

    private static String problem(Difference difference, String url, String reason) {
        return "topic " + difference.topic() + ": cannot subscribe " + url + ": " + reason;
    }

    private static List<DtmSubscriber> without(List<DtmSubscriber> subscribers, List<DtmSubscriber> others) {
        Set<String> excluded = addresses(others);
        return subscribers.stream().filter(one -> !excluded.contains(one.address())).toList();
    }

    /** Returns the addresses of subscribers in a form that is comparable across engines. */
    public static Set<String> addresses(List<DtmSubscriber> subscribers) {
        return subscribers.stream().map(DtmSubscriber::address).collect(Collectors.toSet());
    }
}
