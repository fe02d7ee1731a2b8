package io.holdfast.move;

import io.holdfast.migration.settings.UpstreamSettings;
import io.holdfast.migration.topics.SharedTopics;
import io.holdfast.migration.topics.Topics;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.journal.JournalException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The topic subscriptions that the new engine inherits from the retired ones. */
final class Subscriptions {

    private Subscriptions() {
    }

    /** Returns a message for each topic that differs between the engines; none once the migration is finished. */
    static List<String> differences(Context context) {
        List<UpstreamSettings> sources = sources(context);
        List<String> messages = new ArrayList<>();
        if (sources.isEmpty()) {
            return messages;
        }
        try {

            for (UpstreamSettings source : sources) {
                topics(context, source).differences().forEach(topic -> messages.add(topic.conflict()));
            }
            Topics.onlyOn(context.freshTransactions(), sources.stream().map(context::transactions).toList())
                    .forEach(topic -> messages.add(topic.conflict()));
        } catch (EngineException e) {
            messages.add("cannot compare the topics: " + e.getMessage());
        }
        return messages;
    }

    /** Copies the subscriptions of all sources, reports each change, and returns a message for each failure or conflict. */
    static List<String> copy(Context context, Consumer<String> changes) {
        List<String> problems = new ArrayList<>();
        for (UpstreamSettings source : sources(context)) {
            try {
                Topics.Copied copied = copyFrom(context, source);
                copied.changes().forEach(changes);
                problems.addAll(copied.problems());
            } catch (EngineException | JournalException e) {
                problems.add("cannot copy the topics of " + source.name() + ": " + e.getMessage());
            }
        }
        return problems;
    }

    static Topics.Copied copyFrom(Context context, UpstreamSettings source) throws EngineException {
        if (context.isFinished()) {
            return new Topics.Copied(List.of(), List.of());
        }
        Topics topics = topics(context, source);
        return context.history().hasDrained()
                ? new Topics.Copied(List.of(), topics.differences().stream().map(Topics.Difference::conflict).toList())
                : topics.copy(ledger(context));
    }

    /** Returns whether the next copy resolves a difference. Changes nothing. */
    static boolean isCopyable(Context context, Topics.Difference topic) {
        try {
            return !context.history().hasDrained() && topic.isCopyable(ledger(context));
        } catch (JournalException e) {
            // The tables do not exist before the migration.
            return !topic.existsOnTarget();
        }
    }

    private static Topics.Ledger ledger(Context context) {
        return new SharedTopics(context.database(), context.settings().service());
    }

    private static List<UpstreamSettings> sources(Context context) {
        return context.isFinished()
                ? List.of()
                : context.settings().sources().stream().filter(source -> !source.isReading()).toList();
    }

    private static Topics topics(Context context, UpstreamSettings source) {
        return new Topics(context.transactions(source), context.freshTransactions());
    }
}
