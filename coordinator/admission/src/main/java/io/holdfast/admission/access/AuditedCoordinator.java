package io.holdfast.admission.access;

import io.holdfast.admission.audit.AuditEvent;
import io.holdfast.api.Decision;
import io.holdfast.api.ErrorCode;
import io.holdfast.auth.Principal;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.core.StoredValue;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Coordinator.TransactionView;
import io.holdfast.engine.ForwardingCoordinator;
import io.holdfast.engine.operations.ApiProblem;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Writes the operator commands of one session to the audit log, and its requests that the admission denies. */
final class AuditedCoordinator extends ForwardingCoordinator {

    private static final String OK = "ok";

    private final Session session;

    AuditedCoordinator(Coordinator next, Session session) {
        super(next);
        this.session = session;
    }

    @Override
    public CompletableFuture<Reply> submit(Command command) {
        if (isOperatorCommand(command)) {
            return audited(command);
        }
        if (command instanceof Command.Decide decide && decide.byOperator()) {
            // It counts as a service's, unless only an operator may make it because the transaction is held.
            return submit(new Command.Decide(decide.gid(), decide.decision(), decide.reason(), decide.tryResults(),
                    decide.calls(), decide.givenUp(), decide.kind()))
                    .thenCompose(reply -> reply instanceof Reply.Refused refused
                            && refused.code() == ErrorCode.UNKNOWN_OUTCOME
                                    ? audited(decide)
                                    : CompletableFuture.completedFuture(reply));
        }
        return recordingDenial(next.submit(command), () -> describe(command));
    }

    private CompletableFuture<Reply> audited(Command command) {
        return session.audit().around(describe(command), () -> next.submit(command), AuditedCoordinator::result);
    }

    @Override
    public CompletableFuture<@Nullable TransactionView> find(String gid) {
        return this.<@Nullable TransactionView>recordingDenial(next.find(gid), session::requestEvent);
    }

    @Override
    public CompletableFuture<@Nullable Transaction> peek(String gid) {
        return this.<@Nullable Transaction>recordingDenial(next.peek(gid), session::requestEvent);
    }

    @Override
    public CompletableFuture<List<StoredValue>> values(String namespace, String firstKey, int most) {
        return recordingDenial(next.values(namespace, firstKey, most), session::requestEvent);
    }

    private <T extends @Nullable Object> CompletableFuture<T> recordingDenial(CompletableFuture<T> result,
            Supplier<AuditEvent> event) {
        // The admission denies at once, so accepted requests need no callback.
        if (result.isDone()) {
            var unused = result.whenComplete((value, failure) -> {
                Reply.Refused refusal = refusal(value instanceof Reply reply ? reply : null, failure);
                if (refusal != null && refusal.code() == ErrorCode.FORBIDDEN) {
                    session.recordDenial(event.get(), refusal.code(), refusal.message());
                }
            });
        }
        return result;
    }

    /** @param commands at least one; they differ only in their gids */
    List<CompletableFuture<Reply>> submitAll(List<Command.Operate> commands) {
        Command.Operate first = commands.getFirst();
        AuditEvent event = session.event(name(first.action()), commands.stream().map(Command.Operate::gid).toList(),
                first.actor(), first.reason());
        CompletableFuture<List<Reply>> all = session.audit().around(event, () -> {
            List<CompletableFuture<Reply>> replies = commands.stream().map(next::submit).toList();
            return CompletableFuture.allOf(replies.toArray(CompletableFuture[]::new))
                    .thenApply(_ -> replies.stream().map(CompletableFuture::join).toList());
        }, (replies, failure) -> {
            if (replies == null) {
                return result(null, failure);
            }
            long applied = replies.stream().filter(Reply.Done.class::isInstance).count();
            return applied == replies.size() ? OK : "applied to " + applied + " of " + replies.size();
        });
        return IntStream.range(0, commands.size()).mapToObj(i -> all.thenApply(replies -> replies.get(i))).toList();
    }

    /** Services may share the server's own token, and their ordinary commits must not wait for an audit record. */
    private boolean isOperatorCommand(Command command) {
        return session.principal().isOperator() && switch (command) {
            case Command.Operate operate -> true;
            case Command.Decide decide -> !isRoot() || session.usesRestApi()
                    && (decide.decision() == Decision.CANCEL || session.serverHasNamedTokens());
            case Command.Resolve resolve -> !isRoot() || session.usesRestApi();
            case Command.SendSignal send -> !isRoot() || session.usesRestApi();
            default -> false;
        };
    }

    private boolean isRoot() {
        return session.principal().equals(Principal.ROOT);
    }

    private AuditEvent describe(Command command) {
        return switch (command) {
            case Command.Operate operate ->
                session.event(name(operate.action()), List.of(operate.gid()), operate.actor(), operate.reason());
            case Command.Decide decide ->
                session.event(name(decide.decision()), List.of(decide.gid()), null, decide.reason());
            case Command.Resolve resolve ->
                session.event(name(resolve.decision()), List.of(resolve.gid()), null, resolve.reason());
            case Command.SendSignal send -> session.event("signal", List.of(send.gid()), null, send.name());
            case Command.Begin begin -> session.event("begin", List.of(begin.gid()), null, "");
            case Command.Register register -> session.event("register", List.of(register.gid()), null, "");
            default -> session.requestEvent();
        };
    }

    private static String name(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    private static String result(@Nullable Reply reply, @Nullable Throwable failure) {
        Reply.Refused refusal = refusal(reply, failure);
        return refusal == null ? OK : refusal.code().wireName();
    }

    private static Reply.@Nullable Refused refusal(@Nullable Reply reply, @Nullable Throwable failure) {
        if (failure == null) {
            return reply instanceof Reply.Refused refused ? refused : null;
        }
        ApiProblem problem = ApiProblem.from(failure);
        return problem == null
                ? new Reply.Refused(ErrorCode.UNKNOWN_OUTCOME, "", null)
                : new Reply.Refused(problem.code(), problem.said(), null);
    }
}
