package io.holdfast.server.access;

import io.holdfast.api.Decision;
import io.holdfast.api.ErrorCode;
import io.holdfast.config.Principal;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.core.StoredValue;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Coordinator.TransactionView;
import io.holdfast.engine.ForwardingCoordinator;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.server.audit.AuditEvent;
import io.holdfast.server.audit.AuditLog;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Writes the operator commands of one session to the audit log, and its requests that another decorator denies. */
final class AuditedCoordinator extends ForwardingCoordinator {

    private static final String OK = "ok";

    private final Session session;
    private final AuditLog audit;

    AuditedCoordinator(Coordinator next, Session session, AuditLog audit) {
        super(next);
        this.session = session;
        this.audit = audit;
    }

    @Override
    public CompletableFuture<Reply> submit(Command command) {
        if (isOperatorCommand(command)) {
            AuditEvent event = describe(command);
            audit.started(event);
            return next.submit(command).whenComplete((reply, failure) -> audit.finished(event, result(reply, failure)));
        }
        return recordingDenial(next.submit(command), () -> describe(command));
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
        // Decorators deny at once, so accepted requests need no callback.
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
        audit.started(event);
        List<CompletableFuture<Reply>> replies = commands.stream().map(next::submit).toList();
        var unused = CompletableFuture.allOf(replies.toArray(CompletableFuture[]::new)).whenComplete((all, failure) -> {
            if (failure != null) {
                audit.finished(event, result(null, failure));
                return;
            }
            long applied = replies.stream().filter(reply -> reply.join() instanceof Reply.Done).count();
            audit.finished(event, applied == replies.size() ? OK : "applied to " + applied + " of " + replies.size());
        });
        return replies;
    }

    private boolean isOperatorCommand(Command command) {
        return session.principal().isOperator() && switch (command) {
            case Command.Operate operate -> true;
            case Command.Decide decide -> isManual(decide.decision());
            case Command.Resolve resolve -> isManual(resolve.decision());
            default -> false;
        };
    }

    /** Services may still share the server's own token, so of its decisions only those that {@code tx cancel} sends are audited. */
    private boolean isManual(Decision decision) {
        return !session.principal().equals(Principal.ROOT) || (decision == Decision.CANCEL && session.usesRestApi());
    }

    private AuditEvent describe(Command command) {
        return switch (command) {
            case Command.Operate operate ->
                session.event(name(operate.action()), List.of(operate.gid()), operate.actor(), operate.reason());
            case Command.Decide decide ->
                session.event(name(decide.decision()), List.of(decide.gid()), null, decide.reason());
            case Command.Resolve resolve ->
                session.event(name(resolve.decision()), List.of(resolve.gid()), null, resolve.reason());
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
