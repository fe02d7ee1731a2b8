package io.holdfast.fence.internal;

import io.holdfast.fence.Delivery;
import io.holdfast.fence.Fence;
import io.holdfast.fence.FenceResult;
import io.holdfast.fence.Passage;
import java.util.concurrent.Callable;

/** Lets every delivery pass, for participants with marks of their own. */
public final class OpenFence implements Fence {
    @Override
    public String kind() {
        return "none";
    }

    @Override
    public String id() {
        return "";
    }

    @Override
    public Passage pass(Delivery delivery, Callable<?> method) throws Exception {
        return new Passage(FenceResult.RAN, method.call());
    }
}
