package io.holdfast.migration;

import io.holdfast.migration.dtm.GidExpiry;
import io.holdfast.migration.dtm.MigrationApi;
import io.holdfast.migration.settings.UpstreamSettings;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.dtm.DtmClient;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Makes the new engines compare and expire gids as the old ones do. */
public final class GidRules {

    private GidRules() {
    }

    /** Copies how the old engines compare and expire gids. Returns a message for each failure. */
    public static List<String> copy(Migration migration) {
        List<String> problems = new ArrayList<>();
        for (UpstreamSettings source : migration.settings().sources()) {
            try {
                if (!source.isReading() && !migration.isFinished()) {
                    List<DtmClient> targets = migration.targets();
                    copyCase(migration.transactions(source), targets);
                    storeExpiry(sourceName(migration, source), GidExpiry.of(migration.transactions(source)), targets);
                }
            } catch (EngineException e) {
                problems.add("cannot copy how " + source.name() + " compares and expires gids: " + e.getMessage());
            }
        }
        return problems;
    }

    public static void copyCase(DtmClient source, List<DtmClient> targets) throws EngineException {
        if (source.ignoresGidCase()) {
            for (DtmClient target : targets) {
                new MigrationApi(target).ignoreGidCase();
            }
        }
    }

    /** Returns the expiry that applies: a server keeps an explicit value or a longer estimate. */
    public static Optional<GidExpiry> storeExpiry(String sourceName, Optional<GidExpiry> expiry,
            List<DtmClient> targets)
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
    public static String sourceName(Migration migration, UpstreamSettings source) {
        return migration.settings().service() + "/" + source.name();
    }
}
