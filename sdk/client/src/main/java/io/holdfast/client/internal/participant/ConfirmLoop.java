package io.holdfast.client.internal.participant;

import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.thread.Scope;
import io.holdfast.client.internal.trace.TraceScope;
import io.holdfast.fence.FenceResult;
import io.holdfast.fence.Passage;
import io.holdfast.fence.internal.local.BatchFence;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A batch of the setting {@code confirm-batch}: Confirms run in turn, each in its own scope. One that leaves a session, a callback or a
 * message in the transaction is the last, so its scope and trace are current during the commit.
 */
final class ConfirmLoop extends Batch {

    /** No further Confirm starts when the locks of the first one have been held for this long. */
    private static final long MAX_HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private @Nullable TraceScope trace;
    private long firstEndedNanos;
    private int committed;

    ConfirmLoop(Offer offer, BatchFence fence, List<BranchRequest> confirms) {
        super(offer, fence, confirms);
    }

    @Override
    int run() throws Exception {
        // The advice supplies the attributes of the transaction. This invocation never reaches the method.
        open(gate -> offer.invoke(opener, gate), method -> passFence());
        return committed;
    }

    private Passage passFence() throws Exception {
        try {
            committed = fence.confirmInTurn(calls(), opener.timeout(), this::runConfirm);
            return new Passage(FenceResult.RAN, null);
        } catch (Throwable e) {
            if (trace != null) {
                trace.threw(e);
            }
            throw e;
        } finally {
            closeTrace();
        }
    }

    private boolean runConfirm(int index) throws Exception {
        BranchRequest confirm = requests.get(index);
        closeTrace();
        trace = offer.trace(confirm);
        BranchScope scope = shared.inBatch(confirm);
        Scope.set(scope);
        String tenant = offer.access().tenants().ofApplication();
        BooleanSupplier isShareable = offer.advice().watchTransaction();
        invokeOnce(gate -> offer.invoke(confirm, gate),
                method -> new Passage(FenceResult.RAN, offer.behindFence(confirm, scope, method)));
        long now = System.nanoTime();
        if (index == 0) {
            firstEndedNanos = now;
        }
        return isShareable.getAsBoolean() && !scope.hasStartedOrSent()
                && Objects.equals(tenant, offer.access().tenants().ofApplication())
                && now - firstEndedNanos < MAX_HOLD_NANOS;
    }

    private void closeTrace() {
        if (trace != null) {
            trace.close();
            trace = null;
        }
    }
}
