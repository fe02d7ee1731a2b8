package io.holdfast.admission.flow;

import io.holdfast.admission.step.AdmissionStep;
import io.holdfast.admission.step.Chain;
import io.holdfast.api.Decision;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.engine.dispatch.CallQueue;
import io.holdfast.runtime.call.ParentGid;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** Refuses new interactive transactions during an overload. Retries, imports, nested begins, work after a commit and light tenants are exempt. */
final class LoadShedding implements AdmissionStep {
    private final OverloadControl control;
    private final PendingBegins pending = new PendingBegins();
    private final Predicate<String> isOfLightTenant;

    LoadShedding(OverloadControl control,
            Predicate<String> isOfLightTenant) {
        this.control = control;
        this.isOfLightTenant = isOfLightTenant;
    }

    @Override
    public CompletableFuture<Reply> admit(Command command, Chain chain) {
        if (command instanceof Command.Begin begin && CallQueue.isInteractive(begin.kindTerms().kind())) {
            return shed(begin, chain);
        }
        CompletableFuture<Reply> reply = chain.proceed(command);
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

    private CompletableFuture<Reply> shed(Command.Begin begin, Chain chain) {
        OverloadControl.Bottleneck bottleneck = control.bottleneck(begin);
        if (bottleneck == null || continuesAcceptedWork(begin) || isOfLightTenant.test(begin.gid())) {
            return pending.track(begin, chain::proceed);
        }
        return new KnownBegins(chain.lookups(), pending).isKnown(begin)
                .thenCompose(isKnown -> isKnown
                        ? pending.track(begin, chain::proceed)
                        : CompletableFuture.failedFuture(bottleneck.refuse()));
    }

    static boolean continuesAcceptedWork(Command.Begin begin) {
        String parent = ParentGid.of(begin.attributes());
        return begin.imported() != null || AfterCommitWork.isMarked(begin.attributes())
                || (!parent.isEmpty() && !parent.equals(begin.gid()));
    }
}
