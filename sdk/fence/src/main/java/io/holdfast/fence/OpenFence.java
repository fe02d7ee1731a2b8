package io.holdfast.fence;

import java.util.concurrent.Callable;

/** Lets every delivery pass, for participants with marks of their own. */
final class OpenFence implements Fence {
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
