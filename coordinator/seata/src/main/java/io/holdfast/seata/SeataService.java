package io.holdfast.seata;

import io.holdfast.core.ResourceType;
import io.holdfast.seata.codec.Message;
import io.holdfast.seata.codec.MessageReader;
import io.holdfast.seata.codec.MessageType;
import io.holdfast.seata.session.BranchCall;
import io.holdfast.seata.session.Client;
import io.holdfast.seata.session.Connections;
import io.holdfast.seata.session.Delivery;
import io.holdfast.seata.session.IdGenerator;
import io.holdfast.seata.session.Invocation;
import io.holdfast.seata.session.RequestHandler;
import io.holdfast.seata.translation.Addresses;
import io.holdfast.seata.translation.Failures;
import io.holdfast.seata.translation.Translator;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.InstantSource;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Connects the clients of one node with the coordinator. Thread-safe. */
public final class SeataService implements RequestHandler {

    private static final byte[] ACKNOWLEDGED = {};

    private final String advertised;
    private final Cluster cluster;
    private final Translator translator;
    private final Consumer<String> reachable;
    private final Connections connections = new Connections();
    private final IdGenerator ids;
    private final RequestRouter requests;
    private final CallRouter calls;
    private final Map<MessageType, Timer> latencies = new ConcurrentHashMap<>();
    private final MeterRegistry registry;
    private volatile boolean refusesBegins;

    /**
     * @param advertised the address by which clients know this node. They send the requests of a transaction to the address in its xid
     * @param reachable  receives each address for which a client has just connected
     */
    public SeataService(String advertised, Cluster cluster, Translator translator, Consumer<String> reachable,
            InstantSource clock, MeterRegistry registry) {
        this.advertised = advertised;
        this.cluster = cluster;
        this.translator = translator;
        this.reachable = reachable;
        this.registry = registry;
        this.ids = new IdGenerator(clock);
        this.requests = new RequestRouter(cluster, translator);
        this.calls = new CallRouter(cluster, connections);
        Gauge.builder("holdfast.seata.connections", connections, Connections::count)
                .description("Open connections of Seata clients").register(registry);
    }

    public Connections connections() {
        return connections;
    }

    /** Lets busy connections become idle during a drain. */
    public void refuseBegins() {
        refusesBegins = true;
    }

    /** Makes a phase 2 call through any node. */
    public CompletableFuture<Delivery> deliver(BranchCall call) {
        return calls.deliver(call);
    }

    @Override
    public CompletableFuture<byte[]> handle(Client client, Message.Single request, boolean mayWait) {
        MessageType type = request.request().type();
        long id = type == MessageType.BEGIN || type == MessageType.BRANCH_REGISTER ? ids.next() : 0;
        Invocation invocation = new Invocation(client, cluster.self(),
                type == MessageType.BEGIN ? advertised + ":" + id : "", id, mayWait, request);
        if (refusesBegins && type == MessageType.BEGIN) {
            return CompletableFuture.completedFuture(Failures.of(invocation, "the server is stopping"));
        }
        Timer latency = latencies.computeIfAbsent(type, this::latencyOf);
        long startNanos = System.nanoTime();
        return requests.route(invocation)
                .whenComplete((body, failure) -> latency.record(System.nanoTime() - startNanos, TimeUnit.NANOSECONDS));
    }

    private Timer latencyOf(MessageType type) {
        return Timer.builder("holdfast.seata.requests").description("Requests of Seata clients")
                .tag("type", type.name().toLowerCase(Locale.ROOT)).register(registry);
    }

    /** A registration does not name the type of a resource. */
    @Override
    public void resourceAdded(Client client, String resourceId) {
        for (ResourceType type : ResourceType.values()) {
            reachable.accept(Addresses.of(type, client.application(), resourceId));
        }
    }

    @Override
    public void unmatched(Client client, byte[] encoded) {
        // The Go client responds on any of its connections.
        if (!client.isJava()) {
            cluster.others().forEach(node -> {
                var unused = cluster.send(node, Cluster.Relay.RESPONSE, encoded);
            });
        }
    }

    /** Handles a message of another node. It fails if that node should try again. */
    public CompletableFuture<byte[]> receive(Cluster.Relay relay, byte[] body) {
        return switch (relay) {
            case REQUEST -> translator.execute(Invocation.decode(body));
            case CALL -> connections.deliver(BranchCall.decode(body)).thenApply(Delivery::encode);
            case RESPONSE -> {
                if (MessageReader.read(body) instanceof Message.BranchResponse response) {
                    connections.calls().complete(response, null);
                }
                yield CompletableFuture.completedFuture(ACKNOWLEDGED);
            }
        };
    }
}
