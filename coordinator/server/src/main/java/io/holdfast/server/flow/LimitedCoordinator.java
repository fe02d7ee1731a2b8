package io.holdfast.server.flow;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.api.TransactionKind;
import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Reply;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.ForwardingCoordinator;
import io.holdfast.engine.operations.Beginning;
import io.holdfast.server.participant.Baggage;
import io.holdfast.server.participant.TraceContext;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Applies flow rules to one caller's new transactions. Retries and nested begins are exempt, which is looked up only before a refusal. */
final class LimitedCoordinator extends ForwardingCoordinator {

    private final FlowControl control;
    private final PendingBegins pending;
    private final List<String> resources;

    LimitedCoordinator(Coordinator next, FlowControl control, PendingBegins pending, List<String> resources) {
        super(next);
        this.control = control;
        this.pending = pending;
        this.resources = resources;
    }

    @Override
    public CompletableFuture<Reply> submit(Command command) {
        // An import continues accepted work or blocks a gid.
        if (!(command instanceof Command.Begin begin) || begin.imported() != null) {
            return next.submit(command);
        }
        if (begin.kindTerms() instanceof KindTerms.Message) {
            // Both prepare and submit are begins.
            return next.peek(begin.gid()).thenCompose(prepared -> prepared == null ? limit(begin) : next.submit(begin));
        }
        return limit(begin);
    }

    private CompletableFuture<Reply> limit(Command.Begin begin) {
        if (admit(begin) instanceof Verdict.Admitted admitted) {
            return start(begin, admitted);
        }
        return either(isNested(begin), () -> isKnown(begin)).thenCompose(
                isExempt -> isExempt ? start(begin, new Verdict.Admitted(List.of(), 0)) : admitOrRefuse(begin));
    }

    private Verdict admit(Command.Begin begin) {
        // The sender of a message holds database locks, so it must not wait.
        return control.admit(control.table().matching(resources, begin.gid()),
                begin.kindTerms().kind() != TransactionKind.MESSAGE);
    }

    /** Checks again after the lookup, because a {@code THREAD} rule briefly counts a begin twice while the engine applies it. */
    private CompletableFuture<Reply> admitOrRefuse(Command.Begin begin) {
        return switch (admit(begin)) {
            case Verdict.Admitted admitted -> start(begin, admitted);
            case Verdict.Refused refused -> refuse(refused);
        };
    }

    private CompletableFuture<Reply> start(Command.Begin begin, Verdict.Admitted admitted) {
        CompletableFuture<Command.Begin> due = new CompletableFuture<>();
        CompletableFuture<Reply> reply = due.thenCompose(admitted.delayNanos() == 0 ? next::submit : this::leaveQueue);
        pending.add(begin, reply);
        // The caller gets a copy: completing this stage from outside would skip the release.
        CompletableFuture<Reply> result = reply.whenComplete((done, failure) -> {
            admitted.limits().forEach(limit -> limit.limiter().release());
            pending.remove(begin, reply);
        }).copy();
        control.whenDue(admitted, () -> due.complete(begin));
        return result;
    }

    /** An operator who sets a count of 0 expects that nothing begins afterwards. */
    private CompletableFuture<Reply> leaveQueue(Command.Begin begin) {
        for (Limit limit : control.table().matching(resources, begin.gid())) {
            if (limit.rule().count() == 0) {
                return either(isNested(begin), () -> isStored(begin)).thenCompose(isExempt -> isExempt
                        ? next.submit(begin)
                        : refuse(new Verdict.Refused(limit, Limiter.UNKNOWN_DELAY_NANOS, false)));
            }
        }
        return next.submit(begin);
    }

    private static CompletableFuture<Reply> refuse(Verdict.Refused refused) {
        refused.limit().meters().refused().increment();
        return CompletableFuture.failedFuture(refused.problem());
    }

    private CompletableFuture<Boolean> isKnown(Command.Begin begin) {
        return pending.earlierAttempts(begin).thenCompose(replied -> isStored(begin));
    }

    private CompletableFuture<Boolean> isStored(Command.Begin begin) {
        return either(next.find(begin.gid()).thenApply(view -> view != null),
                () -> isKnownKey(begin.attributes().businessKey()));
    }

    private CompletableFuture<Boolean> isKnownKey(String businessKey) {
        return businessKey.isEmpty()
                ? completedFuture(false)
                : next.list(new ListQuery(List.of(), null, businessKey, 0, 0, "", 1))
                        .thenApply(page -> !page.transactions().isEmpty());
    }

    private CompletableFuture<Boolean> isNested(Command.Begin begin) {
        return either(isUnfinishedParent(begin.attributes().label(Beginning.PARENT_LABEL), begin),
                () -> isUnfinishedParent(Baggage.parentId(TraceContext.of(begin.attributes()).baggage()),
                        begin));
    }

    private CompletableFuture<Boolean> isUnfinishedParent(String gid, Command.Begin child) {
        RuleTable table = control.table();
        return gid.isEmpty() || !table.tenantOf(gid).equals(table.tenantOf(child.gid()))
                ? completedFuture(false)
                : next.peek(gid).thenApply(parent -> parent != null && !parent.state().isFinished());
    }

    private static CompletableFuture<Boolean> either(CompletableFuture<Boolean> first,
            Supplier<CompletableFuture<Boolean>> second) {
        return first.thenCompose(holds -> holds ? first : second.get());
    }
}
