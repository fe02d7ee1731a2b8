package io.holdfast.client.internal.participant;

import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.trace.TraceScope;
import io.holdfast.fence.FenceResult;
import io.holdfast.fence.Passage;
import io.holdfast.fence.internal.local.BatchFence;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** A batch whose method takes a list, and runs once. Each call has a span in its own trace. */
final class ListBatch extends Batch {

    ListBatch(Offer offer, BatchFence fence, List<BranchRequest> requests) {
        super(offer, fence, requests);
        shared.serveSeveralCalls();
    }

    @Override
    int run() throws Exception {
        Deque<TraceScope> traces = new ArrayDeque<>();
        try {
            requests.forEach(request -> traces.push(offer.trace(request)));
            open(gate -> offer.invoke(requests, gate), (Callable<@Nullable Object> method) -> {
                fence.passOnce(calls(), opener.timeout(), () -> {
                    offer.behindFence(opener, shared, method);
                    if (shared.hasStartedOrSent()) {
                        throw shared.endBatch("sends a message or starts a transaction");
                    }
                });
                return new Passage(FenceResult.RAN, null);
            });
            return requests.size();
        } finally {
            // A failure belongs to the single delivery that repeats it.
            traces.forEach(TraceScope::close);
        }
    }
}
