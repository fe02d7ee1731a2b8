package io.holdfast.migration.topics;

import io.holdfast.migration.dtm.MigrationApi;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.dtm.DtmClient;
import io.holdfast.router.internal.dtm.DtmSubscriber;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** The topic subscriptions of a source and a target engine. Thread-safe; every call queries both engines. */
public final class Topics {

    /** The topics that the target has had. If it lacks one of them, the topic was deleted there. */
    public interface Ledger {
        /** Creates the storage unless it exists. */
        void prepare();

        boolean contains(String topic);

        void add(String topic);

        /** Returns an empty ledger, for a migration without a journal. */
        static Ledger inMemory() {
            return new MemoryLedger(ConcurrentHashMap.newKeySet());
        }
    }

    private record MemoryLedger(Set<String> topics) implements Ledger {
        @Override
        public void prepare() {
            // The set needs no preparation.
        }

        @Override
        public boolean contains(String topic) {
            return topics.contains(topic);
        }

        @Override
        public void add(String topic) {
            topics.add(topic);
        }
    }

    /** The subscribers of a topic on both engines, in delivery order. */
    public record Difference(String topic, List<DtmSubscriber> onSource, List<DtmSubscriber> onTarget,
            boolean existsOnTarget) {

        /** Returns the subscribers that only the source has. */
        public List<DtmSubscriber> missing() {
            return without(onSource, onTarget);
        }

        /** Returns the subscribers that only the target has. */
        public List<DtmSubscriber> extra() {
            return without(onTarget, onSource);
        }

        /** Returns whether at most the order differs. */
        public boolean hasSameSubscribers() {
            return missing().isEmpty() && extra().isEmpty();
        }

        /** Returns whether the target never had the topic. Otherwise a copy could restore a subscriber that was removed there. */
        public boolean isCopyable(Ledger ledger) {
            return !existsOnTarget && !ledger.contains(topic);
        }

        /** Describes the difference and how to resolve it. */
        public String conflict() {
            return text()
                    + (hasSameSubscribers()
                            ? ". Unsubscribe and subscribe them in the intended order"
                            : ". Subscribe or unsubscribe each address")
                    + " through the proxy, or on both engines";
        }

        /** Describes the difference for an operator. */
        public String text() {
            if (hasSameSubscribers()) {
                return "topic " + topic + ": the order of subscribers is " + addresses(onSource)
                        + " on the old engine, but " + addresses(onTarget) + " on the new engine";
            }
            List<DtmSubscriber> missing = missing();
            List<DtmSubscriber> extra = extra();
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

    /** A message for each topic that was copied, and for each that still differs. */
    public record Copied(List<String> changes, List<String> problems) {}

    private final DtmClient source;
    private final DtmClient target;

    public Topics(DtmClient source, DtmClient target) {
        this.source = source;
        this.target = target;
    }

    /** Returns the source's topics that have other subscribers or another order on the target, sorted by name. */
    public List<Difference> differences() throws EngineException {
        Map<String, List<DtmSubscriber>> wanted = source.topics();
        Map<String, List<DtmSubscriber>> present = wanted.isEmpty() ? Map.of() : target.topics();
        List<Difference> differences = new ArrayList<>();
        wanted.forEach((topic, subscribers) -> {
            List<DtmSubscriber> others = present.getOrDefault(topic, List.of());
            if (!addresses(subscribers).equals(addresses(others))) {
                differences.add(new Difference(topic, subscribers, others, present.containsKey(topic)));
            }
        });
        return differences;
    }

    /** Returns the target's topics that no source has. They may have been deleted there. */
    public static List<Difference> onlyOn(DtmClient target, List<DtmClient> sources) throws EngineException {
        Map<String, List<DtmSubscriber>> unmatched = new TreeMap<>(target.topics());
        for (DtmClient source : sources) {
            unmatched.keySet().removeAll(source.topics().keySet());
        }
        return unmatched.entrySet().stream().filter(topic -> !topic.getValue().isEmpty())
                .map(topic -> new Difference(topic.getKey(), List.of(), topic.getValue(), true)).toList();
    }

    /** Copies the topics that the target never had, in the source's order, and reports the other differences. Idempotent. */
    public Copied copy(Ledger ledger) throws EngineException {
        if (!source.topics().isEmpty()) {
            ledger.prepare();
            target.topics().keySet().forEach(ledger::add);
        }
        List<String> changes = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        for (Difference difference : differences()) {
            List<String> failures = difference.isCopyable(ledger)
                    ? copyTopic(difference, ledger)
                    : List.of(difference.conflict());
            problems.addAll(failures);
            if (failures.isEmpty()) {
                changes.add("Copied topic " + difference.topic() + " to the new engine: "
                        + String.join(", ", addresses(difference.onSource())));
            }
        }
        return new Copied(changes, problems);
    }

    /** Copies one topic if the target never had it and accepts its subscribers. */
    public void copyIfNew(String topic, Ledger ledger) throws EngineException {
        ledger.prepare();
        List<DtmSubscriber> wanted = source.subscribers(topic).orElse(List.of());
        if (!wanted.isEmpty() && !ledger.contains(topic) && target.subscribers(topic).isEmpty()) {
            copyTopic(new Difference(topic, wanted, List.of(), false), ledger);
        }
    }

    private List<String> copyTopic(Difference difference, Ledger ledger) throws EngineException {
        // With only some of its subscribers, a topic would accept messages that the others never receive.
        Map<String, String> rejected = new MigrationApi(target)
                .rejectedAddresses(difference.onSource().stream().map(DtmSubscriber::url).toList());
        if (!rejected.isEmpty()) {
            return rejected.entrySet().stream().map(one -> problem(difference, one.getKey(), one.getValue())).toList();
        }
        for (DtmSubscriber subscriber : difference.onSource()) {
            Optional<String> rejection = target.subscribe(difference.topic(), subscriber);
            if (rejection.isPresent()) {
                return List.of(problem(difference, subscriber.url(), rejection.get()));
            }
        }
        ledger.add(difference.topic());
        return source.subscribers(difference.topic()).orElse(List.of()).equals(difference.onSource())
                ? List.of()
                : List.of("topic " + difference.topic() + " changed while it was copied; run the command again");
    }

    private static String problem(Difference difference, String url, String reason) {
        return "topic " + difference.topic() + ": cannot subscribe " + url + ": " + reason;
    }

    private static List<DtmSubscriber> without(List<DtmSubscriber> subscribers, List<DtmSubscriber> others) {
        Set<String> excluded = Set.copyOf(addresses(others));
        return subscribers.stream().filter(one -> !excluded.contains(one.address())).toList();
    }

    /** Returns the addresses of subscribers in a form that is comparable across engines. */
    private static List<String> addresses(List<DtmSubscriber> subscribers) {
        return subscribers.stream().map(DtmSubscriber::address).toList();
    }
}
