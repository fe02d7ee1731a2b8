package io.holdfast.move;

import io.holdfast.move.dtm.GidExpiry;
import io.holdfast.move.dtm.MigrationApi;
import io.holdfast.move.settings.UpstreamSettings;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.dtm.DtmClient;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Makes the new engines treat requests as the old ones do, before they receive more traffic. */
final class Preparation {

    private Preparation() {
    }

    /** Reports each change, and returns a message for each failure or conflict. */
    static List<String> run(Context context, Consumer<String> changes) {
        List<String> problems = new ArrayList<>(Subscriptions.copy(context, changes));
        problems.addAll(copyGidRules(context));
        return problems;
    }

    /** Copies how the old engines compare and expire gids. Returns a message for each failure. */
    static List<String> copyGidRules(Context context) {
        List<String> problems = new ArrayList<>();
        for (UpstreamSettings source : context.settings().sources()) {
            try {
                if (!source.isReading() && !context.isFinished()) {
                    List<DtmClient> targets = context.settings().targets().stream().map(context::transactions).toList();
                    copyGidCase(context.transactions(source), targets);
                    storeGidExpiry(sourceName(context, source), GidExpiry.of(context.transactions(source)), targets);
                }
            } catch (EngineException e) {
                problems.add("cannot copy how " + source.name() + " compares and expires gids: " + e.getMessage());
            }
        }
        return problems;
    }

    static void copyGidCase(DtmClient source, List<DtmClient> targets) throws EngineException {
        if (source.ignoresGidCase()) {
            for (DtmClient target : targets) {
                new MigrationApi(target).ignoreGidCase();
            }
        }
    }

    /** Returns the expiry that applies: a server keeps an explicit value or a longer estimate. */
    static Optional<GidExpiry> storeGidExpiry(String sourceName, Optional<GidExpiry> expiry, List<DtmClient> targets)
            throws EngineException {
        List<GidExpiry> stored = new ArrayList<>();
        if (expiry.isPresent()) {
            for (DtmClient target : targets) {
                stored.add(new MigrationApi(target).storeGidExpiry(sourceName, expiry.get()));
            }
        }
        return stored.stream().min(Comparator.comparingLong(GidExpiry::seconds));
    }

    /** Identifies an old engine among all that migrate to one server. */
    static String sourceName(Context context, UpstreamSettings source) {
        return context.settings().service() + "/" + source.name();
    }
}
