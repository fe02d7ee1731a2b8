package io.holdfast.examples.participant;

import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.Server;
import com.linecorp.armeria.server.ServerBuilder;
import io.holdfast.examples.fault.FaultCounts;
import io.holdfast.examples.fault.FaultPlan;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/** The HTTP server of one participant, on the loopback interface. */
public final class ParticipantServer implements AutoCloseable {
    /** Longer than the three seconds that clients and coordinator wait, plus the second until Armeria reports a closed connection. */
    private static final Duration HANG = Duration.ofMillis(4_500);
    private static final Duration LONGEST_REQUEST = Duration.ofSeconds(30);

    private final Server server;
    private final ExecutorService workers;

    private ParticipantServer(Server server, ExecutorService workers) {
        this.server = server;
        this.workers = workers;
    }

    /**
     * Starts the server.
     *
     * @param store the data behind the fence
     * @param plan  the faults to inject, null for none
     * @param port  0 for any free port
     */
    public static ParticipantServer start(FencedStore store, List<Route> routes, @Nullable FaultPlan plan, int port) {
        ExecutorService workers = Executors.newVirtualThreadPerTaskExecutor();
        FaultCounts counts = new FaultCounts();
        FaultInjector faults = plan == null ? null : new FaultInjector(plan, counts, HANG.toNanos(), workers);
        ServerBuilder builder = Server.builder().http(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .requestTimeout(LONGEST_REQUEST).disableServerHeader().disableDateHeader()
                .service("/faults", (context, request) -> HttpResponse.of(MediaType.JSON_UTF_8, Replies.json(counts)))
                .service("/under-way", (context, request) -> HttpResponse.of(MediaType.JSON_UTF_8,
                        Replies.underWay(faults == null ? 0 : faults.underWay())));
        ManualFaults controlled = new ManualFaults(store);
        controlled.addControls(builder);
        for (Route route : routes) {
            builder.service(route.path(), new BranchEndpoint(route, controlled, faults, workers));
        }
        Server server = builder.build();
        server.start().join();
        return new ParticipantServer(server, workers);
    }

    public int port() {
        return server.activeLocalPort();
    }

    @Override
    public void close() {
        server.stop().join();
        workers.close();
    }
}
