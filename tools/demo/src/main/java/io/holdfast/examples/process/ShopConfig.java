package io.holdfast.examples.process;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.holdfast.components.ChildProcess;
import io.holdfast.components.JavaProgram;
import io.holdfast.components.Site;
import io.holdfast.examples.fault.FaultPlan;
import io.holdfast.examples.fault.PlantedBug;
import io.holdfast.examples.participant.MallService;
import io.holdfast.examples.rest.CoordinatorNodes;
import io.holdfast.examples.rest.Credentials;
import io.holdfast.examples.tenant.Tenant;
import io.holdfast.examples.tenant.TenantTokens;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of the gateway and the services, which the demo passes to their processes as JSON.
 *
 * @param parentPid     they exit when this process exits
 * @param directory     the working directory of the run
 * @param seed          of prices and faults
 * @param plannedOrders how many orders the run will place
 * @param coordinator   the URLs of all nodes
 * @param services      the URLs of all services
 * @param databases     the JDBC URLs of the services that run in Java
 * @param redisPort     of the Redis with the hot items; null if the stock database has them
 * @param oldEngine     null without a migration
 */
public record ShopConfig(long parentPid, Path directory, long seed, int plannedOrders, boolean faults, PlantedBug plant,
        boolean hasTenants, List<URI> coordinator, URI gateway, Map<MallService, URI> services,
        Map<MallService, String> databases, @Nullable Integer redisPort, @Nullable URI oldEngine) {

    /** A process prints this when it accepts requests. */
    public static final String READY = "listening";

    private static final ObjectMapper JSON = new ObjectMapper();

    /** Starts the servers of a process. */
    public interface Startup {

        void start(ShopConfig config) throws Exception;
    }

    /** Starts a program that calls {@link #serve}. */
    public ChildProcess start(Site site, String name, JavaProgram program) throws IOException {
        return program.start(site, name, List.of(JSON.writeValueAsString(this)));
    }

    /** Starts the servers, and returns the configuration when the parent process has exited, for any reason. */
    public static ShopConfig serve(String[] arguments, Startup startup) throws IOException {
        ShopConfig config = JSON.readValue(arguments[0], ShopConfig.class);
        try {
            startup.start(config);
            System.out.println(READY);
        } catch (Exception e) {
            e.printStackTrace();
            // The servers that have started would keep the process alive.
            System.exit(1);
        }
        ProcessHandle.of(config.parentPid).ifPresent(parent -> parent.onExit().join());
        return config;
    }

    /** Null in a run without faults. */
    public @Nullable FaultPlan faultPlan() {
        return faults ? new FaultPlan(seed, plannedOrders) : null;
    }

    /** The coordinator's nodes. Each request has the token of the tenant that owns its gid. */
    public CoordinatorNodes nodes() {
        TenantTokens tokens = new TenantTokens(directory);
        return new CoordinatorNodes(coordinator, hasTenants ? gid -> tokens.of(Tenant.of(gid)) : Credentials.NONE);
    }

    public URI service(MallService service) {
        return Objects.requireNonNull(services.get(service));
    }

    public String database(MallService service) {
        return Objects.requireNonNull(databases.get(service));
    }
}
