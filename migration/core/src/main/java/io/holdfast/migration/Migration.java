package io.holdfast.migration;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.pool.HikariPool.PoolInitializationException;
import io.holdfast.config.ConfigException;
import io.holdfast.migration.journal.Completion;
import io.holdfast.migration.settings.EngineAccess;
import io.holdfast.migration.settings.Settings;
import io.holdfast.migration.settings.UpstreamSettings;
import io.holdfast.router.internal.dtm.DtmClient;
import io.holdfast.router.internal.journal.Database;
import io.holdfast.router.internal.journal.RulesTable;
import io.holdfast.router.journal.JournalException;
import java.util.List;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** The journal and the engines of one service's migration. Thread-safe. */
public class Migration implements AutoCloseable {

    private static final int CONNECTIONS = 4;
    /** The first connection includes loading the driver in a cold JVM. {@link Database} has a shorter limit for each request. */
    private static final long CONNECT_MILLIS = 20_000;

    private final Settings settings;
    private final List<EngineAccess> engines;
    private final HikariDataSource pool;
    private final Database database;
    private final RulesTable rules;

    /**
     * @param environment the value of a variable; null if it is not set
     * @throws ConfigException if there is no driver for the journal
     * @throws JournalException if the journal does not answer
     */
    public Migration(Settings settings, Function<String, @Nullable String> environment) {
        this.settings = settings;
        this.engines = settings.all().stream().map(upstream -> new EngineAccess(upstream, environment)).toList();
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(settings.journal());
        config.setUsername(environment.apply("HOLDFAST_JOURNAL_USER"));
        config.setPassword(environment.apply("HOLDFAST_JOURNAL_PASSWORD"));
        config.setTransactionIsolation("TRANSACTION_READ_COMMITTED");
        config.setMaximumPoolSize(CONNECTIONS);
        config.setConnectionTimeout(CONNECT_MILLIS);
        config.setPoolName("move");
        try {
            pool = new HikariDataSource(config);
        } catch (PoolInitializationException e) {
            throw new JournalException("cannot connect to the journal", e);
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
    }

    public boolean isFinished() {
        return Completion.read(database, settings.service()).isPresent();
    }

    public Settings settings() {
        return settings;
    }

    public void resizePool(int connections) {
        pool.setMaximumPoolSize(connections);
    }

    public DataSource pool() {
        return pool;
    }

    public Database database() {
        return database;
    }

    public RulesTable rules() {
        return rules;
    }

    /** Returns all upstreams: the old engine, the new engine, then any others. */
    public List<EngineAccess> engines() {
        return engines;
    }

    public EngineAccess access(UpstreamSettings upstream) {
        return engines.get(settings.upstreams().indexOf(upstream.name()));
    }

    public DtmClient transactions(UpstreamSettings upstream) {
        return new DtmClient(access(upstream).http());
    }

    /** Returns the clients of the Holdfast engines. */
    public List<DtmClient> targets() {
        return settings.targets().stream().map(this::transactions).toList();
    }

    @Override
    public void close() {
        database.close();
        pool.close();
    }
}
