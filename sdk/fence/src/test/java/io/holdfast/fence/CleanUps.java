package io.holdfast.fence;

/** Runs {@link Fence#clean} with a given answer of the coordinator. */
final class CleanUps {

    private CleanUps() {
    }

    static int allFinished(Fence fence) throws Exception {
        return run(fence, gid -> false);
    }

    @SuppressWarnings("try") // registered while the fence cleans
    static int run(Fence fence, OpenTransactions.Source coordinator) throws Exception {
        try (OpenTransactions.Registration registered = OpenTransactions.register(coordinator)) {
            return fence.clean();
        }
    }
}
