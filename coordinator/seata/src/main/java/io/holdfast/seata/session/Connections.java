package io.holdfast.seata.session;

import io.holdfast.core.ResourceClient;
import io.holdfast.seata.codec.BranchType;
import io.holdfast.seata.codec.Frame;
import io.holdfast.seata.codec.Messages;
import io.holdfast.seata.codec.ResourceIds;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The open connections of this node, and the choice of the one that receives a call. Thread-safe. */
public final class Connections {

    private record Address(String host, int port) {}

    private final Map<Address, Connection> open = new ConcurrentHashMap<>();
    private final PendingCalls calls = new PendingCalls();

    void add(Connection connection) {
        open.put(addressOf(connection), connection);
    }

    void remove(Connection connection) {
        open.remove(addressOf(connection), connection);
        calls.closed(connection);
    }

    private static Address addressOf(Connection connection) {
        return new Address(connection.client().host(), connection.client().port());
    }

    Collection<Connection> all() {
        return open.values();
    }

    public int count() {
        return open.size();
    }

    /** The Java applications that are connected to this node without the agent. */
    public SortedSet<String> applicationsWithoutAgent() {
        return open.values().stream().map(Connection::client).filter(Client::lacksAgent).map(Client::application)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    public PendingCalls calls() {
        return calls;
    }

    /** Sends the call to one connection of its audience, if there is any. */
    public CompletableFuture<Delivery> deliver(BranchCall call) {
        boolean isToOrigin = call.audience() == BranchCall.Audience.ORIGIN;
        Connection receiver = isToOrigin ? origin(call) : choose(call);
        return receiver == null
                ? CompletableFuture.completedFuture(Delivery.without(Delivery.End.NO_RECEIVER))
                : calls.send(receiver, call, isToOrigin);
    }

    /** Another process can have got the same port since. */
    private @Nullable Connection origin(BranchCall call) {
        Connection connection = open.get(new Address(call.origin().host(), call.origin().port()));
        return connection != null && isOfApplication(connection.client(), call)
                && connection.hasResource(call.resourceId()) ? connection : null;
    }

    private @Nullable Connection choose(BranchCall call) {
        List<Connection> audience = open.values().stream().filter(each -> isInAudience(each.client(), call)).toList();
        List<Connection> candidates = audience.stream().filter(each -> each.hasResource(call.resourceId())).toList();
        if (candidates.isEmpty() && !ResourceIds.hasHiddenCredentials(call.resourceId())) {
            // After a reconnect, the Go client does not register its resources again.
            candidates = audience.stream().filter(each -> each.isOfGoClient() && isOfApplication(each.client(), call))
                    .toList();
        }
        return candidates.isEmpty() ? null : candidates.get(ThreadLocalRandom.current().nextInt(candidates.size()));
    }

    private static boolean isInAudience(Client client, BranchCall call) {
        boolean isOfHost = client.host().equals(call.origin().host());
        return switch (call.audience()) {
            case ORIGIN, HOST -> isOfHost && isOfApplication(client, call);
            case APPLICATION -> isOfApplication(client, call);
            // A rollback in the wrong database would find no undo log, and succeed.
            case DATABASE -> isOfHost || !ResourceIds.isLocal(call.resourceId());
        };
    }

    private static boolean isOfApplication(Client client, BranchCall call) {
        ResourceClient origin = call.origin();
        if (client.isRegistered() && client.application().equals(origin.application())) {
            return true;
        }
        // A URL means the same to all applications of a host, but the name of an action does not.
        return (client.application().isEmpty() || origin.application().isEmpty()) && call.type() != BranchType.TCC
                && client.host().equals(origin.host());
    }

    /** Asks one client of each database to delete its older undo logs. */
    public void deleteUndoLogs(int retentionDays) {
        Set<String> done = new HashSet<>();
        for (Connection connection : open.values()) {
            for (String id : connection.resourceIds()) {
                if (ResourceIds.isDatabase(id) && done.add(id)) {
                    connection.write(new Frame(Frame.Kind.ONE_WAY, 0,
                            Messages.undoLogDelete(connection.fullResourceId(id), retentionDays)));
                }
            }
        }
    }
}
