package io.holdfast.examples.participant;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.examples.fault.FaultPlan;
import io.holdfast.examples.fault.PlantedBug;
import io.holdfast.examples.process.ParentWatch;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command-line options of all services, and the code that runs a service with them. */
public final class ServiceOptions {
    private static final int CONNECTIONS = 12;
    /** With two busy cores a start can take long; failures of connections to the database are not part of this demo. */
    private static final long CONNECT_MILLIS = 20_000;

    @Option(names = "--jdbc-url", required = true, description = "The service's own database.")
    private String jdbcUrl = "";

    @Option(names = "--port", defaultValue = "0", description = "Port; 0 chooses a free one.")
    private int port;

    @Option(names = "--faults", defaultValue = "off", description = "on or off.")
    private String faults = "off";

    @Option(names = "--seed", defaultValue = "0", description = "Seed of the faults.")
    private long seed;

    @Option(names = "--planned-orders", defaultValue = "1", description = "How many orders the run will place.")
    private int plannedOrders = 1;

    @Option(names = "--plant", defaultValue = "NONE", description = "Injects a deliberate bug.")
    private PlantedBug plant = PlantedBug.NONE;

    @Option(names = "--parent", description = "Parent process ID. The service exits when that process exits.")
    private @Nullable Long parentPid;

    @Option(names = "--clear-up", description = "Working directory to delete if the parent exits unexpectedly.")
    private @Nullable Path clearUp;

    @Option(names = "--per-tenant", description = "Runs each call as the SQL user of its tenant.")
    private boolean perTenant;

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec service;

    /** The intentional bug; most services ignore it. */
    public PlantedBug plant() {
        return plant;
    }

    /** The service's own database. */
    public String jdbcUrl() {
        return jdbcUrl;
    }

    /** Runs the service on its own database until the process is ended. */
    public void serve(List<Route> routes) throws SQLException {
        serve(routes, database -> database);
    }

    /**
     * Runs the service until the process is ended.
     *
     * @param store wraps the store in the service's own database
     */
    public void serve(List<Route> routes, UnaryOperator<FencedStore> store) throws SQLException {
        if (parentPid != null) {
            ParentWatch.start(parentPid, clearUp);
        }
        FaultPlan plan = faults.equals("on") ? new FaultPlan(seed, plannedOrders) : null;
        Logger log = LoggerFactory.getLogger("mall." + Objects.requireNonNull(service).name());
        try (HikariDataSource pool = openPool();
                ParticipantServer server = ParticipantServer.start(
                        new LoggedStore(log, store.apply(fenced(pool))), routes, plan, port)) {
            System.out.println("listening " + server.port());
            server.awaitClosed();
        }
    }

    private FencedStore fenced(HikariDataSource pool) throws SQLException {
        return pool instanceof TenantPool tenants
                ? tenants.store()
                : BranchFence.in(pool, Databases.dialectOf(jdbcUrl));
    }

    private HikariDataSource openPool() {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(jdbcUrl);
        config.setMaximumPoolSize(CONNECTIONS);
        // The default of PostgreSQL. The default of MariaDB would lock gaps between unrelated orders.
        config.setTransactionIsolation("TRANSACTION_READ_COMMITTED");
        config.setConnectionTimeout(CONNECT_MILLIS);
        return perTenant ? new TenantPool(config) : new HikariDataSource(config);
    }
}
