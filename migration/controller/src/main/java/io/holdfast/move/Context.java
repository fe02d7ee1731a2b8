package io.holdfast.move;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.config.ConfigException;
import io.holdfast.move.data.Completion;
import io.holdfast.move.data.Evidence;
import io.holdfast.move.data.Records;
import io.holdfast.move.etcd.EtcdRules;
import io.holdfast.move.settings.EngineAccess;
import io.holdfast.move.settings.MoveFile;
import io.holdfast.move.settings.Settings;
import io.holdfast.move.settings.UpstreamSettings;
import io.holdfast.router.internal.AvailabilityCheck;
import io.holdfast.router.internal.dtm.DtmClient;
import io.holdfast.router.internal.journal.Database;
import io.holdfast.router.internal.journal.RulesTable;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The journal and the engines of a move. */
final class Context implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Context.class);
    private static final int CONNECTIONS = 4;
    private static final long CONNECT_MILLIS = 5_000;

    private final Settings settings;
    private final List<EngineAccess> engines;
    private final HikariDataSource pool;
    private final Database database;
    private final RulesTable rules;
    private final EtcdRules etcd;
    private final History history = new History(this);
    private final AtomicBoolean isWarned = new AtomicBoolean();

    /**
     * @param environment the value of a variable; null if it is not set
     * @throws ConfigException if there is no driver for the journal
     * @throws io.holdfast.router.journal.JournalException if the journal does not answer
     */
    Context(Settings settings, Function<String, @Nullable String> environment) {
        this.settings = settings;
        this.engines = settings.all().stream().map(upstream -> new EngineAccess(upstream, environment)).toList();
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(settings.journal());
        config.setUsername(environment.apply("HOLDFAST_JOURNAL_USER"));
        config.setPassword(environment.apply("HOLDFAST_JOURNAL_PASSWORD"));
        config.setTransactionIsolation("TRANSACTION_READ_COMMITTED");
        config.setMaximumPoolSize(CONNECTIONS);
        config.setConnectionTimeout(CONNECT_MILLIS);
        config.setInitializationFailTimeout(-1);
        config.setPoolName("move");
        try {
            pool = new HikariDataSource(config);
        } catch (RuntimeException e) {
            throw new ConfigException("no JDBC driver supports the journal URL " + settings.shownJournal()
                    + "; allowed: jdbc:postgresql://..., jdbc:mariadb://...");
        }
        try {
            database = new Database(pool);
        } catch (RuntimeException e) {
            pool.close();
            throw e;
        }
        rules = new RulesTable(database, settings.service());
        etcd = new EtcdRules(settings, database, availability());
    }

    /** The settings that were entered with the rules, so that every guard uses the same; those of the file before that. */
    Settings stored() {
        String stored = rules().settings().orElse(null);
        if (stored == null) {
            return settings;
        }
        try {
            return settings.withPolicyOf(MoveFile.parse("the settings of the last advance", stored));
        } catch (ConfigException e) {
            // Of another version. A guard that judges by its file is better than none.
            if (!isWarned.getAndSet(true)) {
                LOG.warn("{}; using the settings file instead", e.getMessage());
            }
            return settings;
        }
    }

    boolean isFinished() {
        return Completion.read(database, settings.service()).isPresent();
    }

    History history() {
        return history;
    }

    Settings settings() {
        return settings;
    }

    void resizePool(int connections) {
        pool.setMaximumPoolSize(connections);
    }

    DataSource pool() {
        return pool;
    }

    Database database() {
        return database;
    }

    EtcdRules etcd() {
        return etcd;
    }

    AvailabilityCheck availability() {
        return new AvailabilityCheck(settings.upstreams(),
                name -> Outages.of(engines.get(settings.upstreams().indexOf(name))));
    }

    RulesTable rules() {
        return rules;
    }

    Evidence evidence() {
        return new Evidence(database, settings.service());
    }

    Records records() {
        return new Records(database, settings.service());
    }

    /** Returns all upstreams: the old engine, the new engine, then any others. */
    List<EngineAccess> engines() {
        return engines;
    }

    EngineAccess access(UpstreamSettings upstream) {
        return engines.get(settings.upstreams().indexOf(upstream.name()));
    }

    DtmClient transactions(UpstreamSettings upstream) {
        return new DtmClient(access(upstream).http());
    }

    /** Single transactions of the old engine. */
    DtmClient oldTransactions() {
        return transactions(settings.old());
    }

    /** Single transactions of the new engine: the journal knows all that belong to this service. */
    DtmClient freshTransactions() {
        return new DtmClient(access(settings.fresh()).http());
    }

    @Override
    public void close() {
        database.close();
        pool.close();
    }
}
