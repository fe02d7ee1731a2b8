package io.holdfast.admission.flow;

import io.holdfast.api.Decision;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.ForwardingCoordinator;
import io.holdfast.engine.dispatch.CallQueue;
import io.holdfast.runtime.call.ParentGid;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Refuses new interactive transactions during an overload. Retries, imports, nested begins, work after a commit and light tenants are exempt. */
final class SheddingCoordinator extends ForwardingCoordinator {
    private final OverloadControl control;
    private final PendingBegins pending;
    private final Predicate<String> isOfLightTenant;

    SheddingCoordinator(Coordinator next, OverloadControl control, PendingBegins pending,
            Predicate<String> isOfLightTenant) {
        super(next);
        this.control = control;
        this.pending = pending;
        this.isOfLightTenant = isOfLightTenant;
    }

    @Override
    public CompletableFuture<Reply> submit(Command command) {
        if (command instanceof Command.Begin begin && CallQueue.isInteractive(begin.kindTerms().kind())) {
            return admit(begin);
        }
        CompletableFuture<Reply> reply = next.submit(command);
        if (control.isUnderPressure() && endsSuccessfulTries(command)) {
            var unused = reply.thenAccept(result -> {
                if (result instanceof Reply.Done done) {
                    control.confirmed(done.transaction());
                }
            });
        }
        return reply;
    }

    private static boolean endsSuccessfulTries(Command command) {
        return command instanceof Command.Prepare
                || (command instanceof Command.Decide decide && decide.decision() == Decision.CONFIRM)
                || (command instanceof Command.Conclude conclude && conclude.decision() == Decision.CONFIRM);
    }

    private CompletableFuture<Reply> admit(Command.Begin begin) {
        OverloadControl.Bottleneck bottleneck = control.bottleneck(begin);
        if (bottleneck == null || continuesAcceptedWork(begin) || isOfLightTenant.test(begin.gid())) {
            return start(begin);
        }
        return new KnownBegins(next, pending).isKnown(begin)
                .thenCompose(isKnown -> isKnown ? start(begin) : CompletableFuture.failedFuture(bottleneck.refuse()));
    }

    static boolean continuesAcceptedWork(Command.Begin begin) {
        String parent = ParentGid.of(begin.attributes());
        return begin.imported() != null || AfterCommitWork.isMarked(begin.attributes())
                || (!parent.isEmpty() && !parent.equals(begin.gid()));
    }

    private CompletableFuture<Reply> start(Command.Begin begin) {
        return pending.track(begin, next::submit);
    }
}
