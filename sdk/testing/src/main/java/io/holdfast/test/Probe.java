package io.holdfast.test;

import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.fence.FenceResult;
import io.holdfast.fence.Passage;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** One delivery of a check: lets the participant die if that is wanted, and notes what the fence has said. For one thread. */
final class Probe {

    private final BranchRequest request;
    private final boolean crashes;
    private @Nullable FenceResult result;

    Probe(BranchRequest request, boolean crashes) {
        this.request = request;
        this.crashes = crashes;
    }

    /** Whether it is meant, and not a call that the participant makes itself. */
    boolean isFor(BranchRequest other) {
        return request.equals(other);
    }

    /** What the fence has said; null if the method has thrown. */
    @Nullable
    FenceResult result() {
        return result;
    }

    <T extends @Nullable Object> T deliver(Callable<T> delivery) throws Exception {
        try {
            T passage = delivery.call();
            if (passage instanceof Passage passed) {
                result = passed.result();
            }
            return passage;
        } catch (Faults.LostException e) {
            return unheard();
        }
    }

    /** The client would log a failure, though the check wants the crash. This answer is not heard. */
    @SuppressWarnings("unchecked") // participants of this process pass a fence
    private static <T extends @Nullable Object> T unheard() {
        return (T) new Passage(FenceResult.RAN, null);
    }

    @Nullable
    Object run(Callable<@Nullable Object> method) throws Exception {
        Object value = method.call();
        if (crashes) {
            throw new Faults.LostException("the participant crashed before its commit");
        }
        return value;
    }
}
