package io.holdfast.proxy;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.migration.topics.SharedTopics;
import io.holdfast.migration.topics.Topics;
import io.holdfast.migration.topics.Topics.Difference;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.dtm.DtmSubscriber;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;

/** Applies subscription changes to all engines, and keeps a message away from an engine that has other subscribers. Thread-safe. */
final class TopicRouting {

    /** The errors of a change that an engine already reflects. */
    private static final Pattern REDUNDANT = Pattern
            .compile("this url exists|no such a topic|this topic is empty|no such an url|storage: NotFound");
    private static final String SCHEME = "topic://";
    private static final Duration COPY_TIMEOUT = Duration.ofSeconds(2);
    private static final int RECHECKS = 3;
    private static final Duration RECHECK_PAUSE = Duration.ofMillis(100);

    private enum Comparison {
        EQUAL, DIFFERENT, NOT_ON_OLD, OLD_DOWN, CHOSEN_DOWN
    }

    private record Topic(Upstream upstream, String name) {}

    private final List<Upstream> upstreams;
    private final GidLookup lookup;
    private final SharedTopics shared;
    /** The last comparison, which is used only while an engine is down. */
    private final Map<Topic, Difference> compared = new ConcurrentHashMap<>();

    TopicRouting(List<Upstream> upstreams, GidLookup lookup, SharedTopics shared) {
        this.upstreams = upstreams;
        this.lookup = lookup;
        this.shared = shared;
    }

    /** Returns whether the engine's subscriptions reflect the change that it responded to. */
    static boolean isInEffect(Reply reply) {
        return reply.kind() == Reply.Kind.SUCCESS
                || (reply.kind() == Reply.Kind.ERROR && REDUNDANT.matcher(reply.message()).find());
    }

    /** Throws if an engine that can still receive messages would store a change but keep using its earlier subscribers. */
    void requireChangeable(Phase phase) throws Unroutable {
        for (Upstream upstream : upstreams) {
            if (phase.isFinished() || upstream.isHoldfast() || !upstream.isActive() || !lookup.isResponsive(upstream)) {
                continue;
            }
            try {
                List<String> stale = upstream.client().unloadableTopics();
                if (!stale.isEmpty()) {
                    throw new Unroutable(upstream.name() + " no longer loads the topics " + stale
                            + " from Redis, so it would ignore changes. Change subscriptions after the migration has finished");
                }
            } catch (EngineException e) {
                throw new Unroutable("cannot read the topics of " + upstream.name()
                        + "; retry later, or start the proxy with --retired " + upstream.name()
                        + " if it is gone permanently");
            }
        }
    }

    /** Copies a topic before a subscription creates it on the new engine, because no later copy would add its other subscribers. */
    void copyBefore(TopicChange change, Phase phase) throws Unroutable {
        Upstream old = upstreams.getFirst();
        Upstream fresh = upstreams.get(1);
        if (!canCreateTopic(change, phase) || !old.isActive() || !fresh.isActive()) {
            return;
        }
        try {
            // A topic that cannot be copied remains a conflict, so its messages stay on the old engine.
            new Topics(old.client(), fresh.client()).copyIfNew(change.topic(), shared);
        } catch (EngineException e) {
            throw new Unroutable("cannot copy the topic from " + old.name() + " to " + fresh.name()
                    + ", so the subscriber was not added; retry later");
        }
    }

    private static boolean canCreateTopic(TopicChange change, Phase phase) {
        return change.kind() == TopicChange.Kind.SUBSCRIBE && !phase.isDrained();
    }

    /**
     * Repeats a change on the other engines, and throws unless all have it: a rule change can send the next message to any of them. After
     * {@code finish}, the sources are optional.
     */
    void replicate(TopicChange change, Upstream applied, Phase phase) throws Unroutable {
        List<String> failures = new ArrayList<>();
        for (Upstream upstream : upstreams) {
            boolean isOptional = phase.isFinished() && !upstream.isHoldfast();
            if (upstream.equals(applied) || !upstream.isActive() || (isOptional && !lookup.isResponsive(upstream))) {
                continue;
            }
            Reply reply = change.applyTo(upstream, call -> upstream.send(call.protocol(), call.request(),
                    lookup.isResponsive(upstream) ? COPY_TIMEOUT : COPY_TIMEOUT.dividedBy(4)));
            if (!isInEffect(reply) && !isOptional) {
                compared.values().removeIf(Difference::hasSameSubscribers);
                failures.add(upstream.name() + " (" + reply.message() + ")");
            }
        }
        if (!failures.isEmpty()) {
            throw new Unroutable(
                    "the topic change was applied on " + applied.name() + ", but not on " + String.join(", ", failures)
                            + "; repeat it, or start the proxy with --retired NAME if an engine is gone permanently");
        }
        if (canCreateTopic(change, phase)) {
            shared.prepare();
            shared.add(change.topic());
        }
    }

    /**
     * Returns whether a request would reach the same subscribers on an engine as on the old one.
     *
     * @throws Unroutable if they differ at drain, when either engine may have the later change
     */
    boolean allows(Call call, Upstream chosen, Phase phase) throws Unroutable {
        Upstream old = upstreams.getFirst();
        if (chosen.equals(old) || !old.isActive() || phase.isFinished()) {
            return true;
        }
        for (JsonNode step : call.field("steps")) {
            String action = step.path("action").asText();
            if (action.startsWith(SCHEME)) {
                Topic topic = new Topic(chosen, action.substring(SCHEME.length()));
                if (phase.isDrained()) {
                    requireNoConflict(old, topic);
                } else if (!isEqual(old, topic)) {
                    return false;
                }
            }
        }
        return true;
    }

    private boolean isEqual(Upstream old, Topic topic) throws Unroutable {
        Difference last = compared.get(topic);
        Comparison result = lookup.isResponsive(old) || last == null ? compare(old, topic) : Comparison.OLD_DOWN;
        if (result != Comparison.OLD_DOWN) {
            return result == Comparison.EQUAL;
        }
        if (last != null && last.hasSameSubscribers()) {
            return true;
        }
        throw new Unroutable("the subscribers of the topic cannot be verified, because " + old.name()
                + " does not respond; retry later");
    }

    private void requireNoConflict(Upstream old, Topic topic) throws Unroutable {
        Comparison result = lookup.isResponsive(old) ? compare(old, topic) : Comparison.OLD_DOWN;
        // A change through the proxy reaches the engines one after the other.
        for (int i = 0; i < RECHECKS && result == Comparison.DIFFERENT; i++) {
            LockSupport.parkNanos(RECHECK_PAUSE.toNanos());
            result = compare(old, topic);
        }
        Difference last = compared.get(topic);
        if (result != Comparison.EQUAL && last != null && !last.hasSameSubscribers()) {
            throw new Unroutable("the engines disagree on " + last.conflict() + ", then retry"
                    + (result == Comparison.OLD_DOWN
                            ? ". Start " + old.name() + " first, or start the proxy with --retired " + old.name()
                                    + " to discard its subscriptions"
                            : ""));
        }
    }

    private Comparison compare(Upstream old, Topic topic) {
        Optional<List<DtmSubscriber>> wanted;
        try {
            wanted = old.client().subscribers(topic.name());
        } catch (EngineException e) {
            lookup.suspend(old);
            return Comparison.OLD_DOWN;
        }
        if (wanted.isEmpty()) {
            compared.remove(topic);
            return Comparison.NOT_ON_OLD;
        }
        try {
            Optional<List<DtmSubscriber>> present = topic.upstream().client().subscribers(topic.name());
            Difference difference = new Difference(topic.name(), wanted.get(), present.orElse(List.of()),
                    present.isPresent());
            compared.put(topic, difference);
            return difference.hasSameSubscribers() ? Comparison.EQUAL : Comparison.DIFFERENT;
        } catch (EngineException e) {
            lookup.suspend(topic.upstream());
            return Comparison.CHOSEN_DOWN;
        }
    }
}
