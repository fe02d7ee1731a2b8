package io.holdfast.move;

import io.holdfast.config.ConfigException;
import io.holdfast.migration.Migration;
import io.holdfast.migration.settings.MoveFile;
import io.holdfast.migration.settings.Settings;
import io.holdfast.move.data.Evidence;
import io.holdfast.move.data.Records;
import io.holdfast.move.etcd.EtcdRules;
import io.holdfast.router.internal.AvailabilityCheck;
import io.holdfast.router.internal.dtm.DtmClient;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A migration, with the parts that only the controller and the commands need. */
final class Context extends Migration {

    private static final Logger LOG = LoggerFactory.getLogger(Context.class);

    private final EtcdRules etcd;
    private final History history = new History(this);
    private final AtomicBoolean isWarned = new AtomicBoolean();

    /** See {@link Migration#Migration}. */
    Context(Settings settings, Function<String, @Nullable String> environment) {
        super(settings, environment);
        etcd = new EtcdRules(settings, database(), availability());
    }

    /** The settings that were entered with the rules, so that every guard uses the same; those of the file before that. */
    Settings stored() {
        String stored = rules().settings().orElse(null);
        if (stored == null) {
            return settings();
        }
        try {
            return settings().withPolicyOf(MoveFile.parse("the settings of the last advance", stored));
        } catch (ConfigException e) {
            // Of another version. A guard that judges by its file is better than none.
            if (!isWarned.getAndSet(true)) {
                LOG.warn("{}; using the settings file instead", e.getMessage());
            }
            return settings();
        }
    }

    History history() {
        return history;
    }

    EtcdRules etcd() {
        return etcd;
    }

    AvailabilityCheck availability() {
        return new AvailabilityCheck(settings().upstreams(),
                name -> Outages.of(engines().get(settings().upstreams().indexOf(name))));
    }

    Evidence evidence() {
        return new Evidence(database(), settings().service());
    }

    Records records() {
        return new Records(database(), settings().service());
    }

    /** Single transactions of the old engine. */
    DtmClient oldTransactions() {
        return transactions(settings().old());
    }

    /** Returns the client of the new engine. */
    DtmClient freshTransactions() {
        return transactions(settings().fresh());
    }
}
