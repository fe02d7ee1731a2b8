package io.holdfast.move;

import io.holdfast.move.settings.UpstreamSettings;
import io.holdfast.move.topics.Topics;
import io.holdfast.router.engine.EngineException;
import java.util.ArrayList;
import java.util.List;

/** The topic subscriptions that the new engine inherits from the retired ones. */
final class Subscriptions {

    private Subscriptions() {
    }

    /** Returns the topics that have subscribers on a source which the new engine lacks. */
    static List<Topics.Difference> missing(Context context, UpstreamSettings source) throws EngineException {
        return source.isReading()
                ? List.of()
                : topics(context, source).differences().stream().filter(topic -> !topic.missing().isEmpty()).toList();
    }

    /** Copies the missing subscriptions of all sources, and returns a message for each failure. */
    static List<String> copy(Context context) {
        List<String> problems = new ArrayList<>();
        for (UpstreamSettings source : context.settings().sources()) {
            try {
                if (!source.isReading()) {
                    problems.addAll(topics(context, source).copy().problems());
                }
            } catch (EngineException e) {
                problems.add("cannot copy the topics of " + source.name() + ": " + e.getMessage());
            }
        }
        return problems;
    }

    private static Topics topics(Context context, UpstreamSettings source) {
        return new Topics(context.transactions(source), context.freshTransactions());
    }
}
