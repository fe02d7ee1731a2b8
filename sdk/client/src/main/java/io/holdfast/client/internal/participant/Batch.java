package io.holdfast.client.internal.participant;

import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.fence.Passage;
import io.holdfast.fence.internal.local.BatchFence;
import io.holdfast.fence.internal.state.Call;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Calls of one operation that share a database transaction. For one thread. */
abstract sealed class Batch permits ListBatch, ConfirmLoop {

    final Offer offer;
    final BatchFence fence;
    final List<BranchRequest> requests;
    /** The one with the shortest timeout. */
    final BranchRequest opener;
    /** The scope of the transaction. */
    final BranchScope shared;

    Batch(Offer offer, BatchFence fence, List<BranchRequest> requests) {
        this.offer = offer;
        this.fence = fence;
        this.requests = requests;
        opener = Collections.min(requests, Comparator.comparing(BranchRequest::timeout));
        shared = new BranchScope(opener, offer);
    }

    static Call callOf(BranchRequest request) {
        return new Call(request.gid(), request.branchId(), request.operation());
    }

    /** Returns how many of the calls, from the first one on, have committed. */
    abstract int run() throws Exception;

    final List<Call> calls() {
        return requests.stream().map(Batch::callOf).toList();
    }

    /** Runs the advice of the method, and passes the fence on the database of the opener. */
    final void open(FencedInvocation.Chain chain, FencedInvocation.Attempt passage) throws Exception {
        FenceAccess access = offer.access();
        access.inScope(shared,
                () -> invokeOnce(chain,
                        (Callable<@Nullable Object> method) -> access.onRoute(opener, shared,
                                () -> passage.with(method))));
    }

    /** A retry by advice is left to the single deliveries, where it affects only the call that has failed. */
    final Passage invokeOnce(FencedInvocation.Chain chain, FencedInvocation.Attempt attempt) throws Exception {
        AtomicBoolean hasBegun = new AtomicBoolean();
        return new FencedInvocation(offer.contract(), opener.operation(), method -> {
            if (hasBegun.getAndSet(true)) {
                throw new IllegalStateException("a call has to be retried in a transaction of its own");
            }
            return attempt.with(method);
        }).run(chain);
    }
}
