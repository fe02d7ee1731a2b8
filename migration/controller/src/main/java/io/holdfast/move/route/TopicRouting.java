package io.holdfast.move.route;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.move.topics.Topics;
import io.holdfast.router.engine.EngineException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Applies subscription changes to all engines, and keeps a message away from an engine that has other subscribers. Thread-safe. */
final class TopicRouting {

    /** The errors of a change that an engine already reflects. */
    private static final Pattern REDUNDANT = Pattern
            .compile("this url exists|no such a topic|this topic is empty|no such an url|storage: NotFound");
    private static final String SCHEME = "topic://";
    private static final Duration COPY_TIMEOUT = Duration.ofSeconds(2);

    private record Topic(Upstream upstream, String name) {}

    private final List<Upstream> upstreams;
    private final GidLookup lookup;
    /** Whether the last comparison found equal subscribers. It is used only while the old engine is down. */
    private final Map<Topic, Boolean> compared = new ConcurrentHashMap<>();

    TopicRouting(List<Upstream> upstreams, GidLookup lookup) {
        this.upstreams = upstreams;
        this.lookup = lookup;
    }

    /** Returns whether the engine's subscriptions reflect the change that it responded to. */
    static boolean isInEffect(Reply reply) {
        return reply.kind() == Reply.Kind.SUCCESS
                || (reply.kind() == Reply.Kind.ERROR && REDUNDANT.matcher(reply.message()).find());
    }

    /** Repeats a change on the other engines, and throws unless all have it: a rule change can send the next message to any of them. */
    void replicate(Call change, Upstream applied) throws Unroutable {
        List<String> failures = new ArrayList<>();
        for (Upstream upstream : upstreams) {
            if (upstream.equals(applied) || !upstream.isActive()) {
                continue;
            }
            Reply reply = upstream.send(change.protocol(), change.request(),
                    lookup.isResponsive(upstream) ? COPY_TIMEOUT : COPY_TIMEOUT.dividedBy(4));
            if (!isInEffect(reply)) {
                compared.values().removeIf(Boolean::booleanValue);
                failures.add(upstream.name() + " (" + reply.message() + ")");
            }
        }
        if (!failures.isEmpty()) {
            throw new Unroutable(
                    "the topic change was applied on " + applied.name() + ", but not on " + String.join(", ", failures)
                            + "; repeat it, or start the proxy with --retired NAME if an engine is gone permanently");
        }
    }

    /**
     * Returns whether a request would reach the same subscribers on an engine as on the old one.
     *
     * @param isDrained whether the old engine has ceased to be the default
     */
    boolean allows(Call call, Upstream chosen, boolean isDrained) throws Unroutable {
        Upstream old = upstreams.getFirst();
        if (chosen.equals(old) || !old.isActive()) {
            return true;
        }
        for (JsonNode step : call.field("steps")) {
            String action = step.path("action").asText();
            if (action.startsWith(SCHEME)
                    && !isEqual(old, new Topic(chosen, action.substring(SCHEME.length())), isDrained)) {
                return false;
            }
        }
        return true;
    }

    private boolean isEqual(Upstream old, Topic topic, boolean isDrained) throws Unroutable {
        Boolean last = compared.get(topic);
        Set<String> wanted = lookup.isResponsive(old) || (last == null && !isDrained)
                ? subscribers(old, topic.name())
                : null;
        if (wanted == null) {
            if (last == null ? isDrained : last) {
                return true;
            }
            throw new Unroutable("the subscribers of the topic cannot be verified, because " + old.name()
                    + " does not respond; retry later");
        }
        if (wanted.isEmpty()) {
            // Before drain the old engine is authoritative, and the topic may have been deleted only there.
            return isDrained;
        }
        Set<String> present = subscribers(topic.upstream(), topic.name());
        if (present == null) {
            return last == null ? isDrained : isDrained && last;
        }
        compared.put(topic, wanted.equals(present));
        return wanted.equals(present);
    }

    /** Returns null if the engine does not respond. */
    private @Nullable Set<String> subscribers(Upstream upstream, String topic) {
        try {
            return Topics.addresses(upstream.client().subscribers(topic));
        } catch (EngineException e) {
            lookup.suspend(upstream);
            return null;
        }
    }
}
