package io.holdfast.admission.tenant;

import io.holdfast.admission.step.Chain;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.internal.SignalAddress;
import io.holdfast.api.internal.TenantNames;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.core.StoredValue;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Coordinator.TransactionView;
import io.holdfast.engine.ForwardingCoordinator;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.protocol.dtm.DtmIds;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps callers without credentials away from declared tenants. Otherwise, omitting or revoking a token would lift its restrictions. */
final class AnonymousView extends ForwardingCoordinator {

    private static final RoutingCheck ROUTING = new RoutingCheck(null, branch -> false);

    /** Folded, because a participant's barrier table may not distinguish spellings. */
    private final Set<String> isolated;

    AnonymousView(Coordinator next, Set<String> isolated) {
        super(next);
        this.isolated = isolated;
    }

    /** Applies the same rule to a command. */
    CompletableFuture<Reply> admit(Command command, Chain chain) {
        String refusal = ROUTING.refusal(command);
        if (refusal != null) {
            return CompletableFuture.completedFuture(new Reply.Refused(ErrorCode.FORBIDDEN, refusal, null));
        }
        List<String> ids = switch (command) {
            case Command.Begin begin -> Stream.concat(Stream.of(begin.gid(), begin.attributes().businessKey()),
                    begin.branches().stream()
                            .flatMap(branch -> Stream.ofNullable(SignalAddress.tryParse(branch.forwardUrl())))
                            .map(SignalAddress::gid))
                    .toList();
            case Command.OfKind change -> List.of(change.gid());
            case Command.Heartbeat heartbeat -> heartbeat.gids();
            default -> List.of();
        };
        return unlessIsolated(ids, () -> chain.proceed(command));
    }

    @Override
    public CompletableFuture<@Nullable TransactionView> find(String gid) {
        return this.<@Nullable TransactionView>unlessIsolated(List.of(gid), () -> next.find(gid));
    }

    @Override
    public CompletableFuture<@Nullable Transaction> peek(String gid) {
        return this.<@Nullable Transaction>unlessIsolated(List.of(gid), () -> next.peek(gid));
    }

    @Override
    public CompletableFuture<@Nullable Watch> watch(String gid, Consumer<Transaction> watcher) {
        return this.<@Nullable Watch>unlessIsolated(List.of(gid), () -> next.watch(gid, watcher));
    }

    @Override
    public CompletableFuture<@Nullable Transaction> whenFinished(String gid) {
        return this.<@Nullable Transaction>unlessIsolated(List.of(gid), () -> next.whenFinished(gid));
    }

    @Override
    public CompletableFuture<List<StoredValue>> values(String namespace, String firstKey, int most) {
        return unlessIsolated(List.of(firstKey), () -> next.values(namespace, firstKey, most));
    }

    private <T extends @Nullable Object> CompletableFuture<T> unlessIsolated(List<String> ids,
            Supplier<CompletableFuture<T>> operation) {
        for (String id : ids) {
            if (isolated.contains(TenantNames.of(DtmIds.folded(id)))) {
                return CompletableFuture.failedFuture(new ApiProblem(ErrorCode.FORBIDDEN,
                        id + " belongs to a declared tenant, so a trusted network may not use it",
                        "a token of tenant " + TenantNames.of(id) + ", or one without a tenant", null));
            }
        }
        return operation.get();
    }
}
