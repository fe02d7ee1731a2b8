package io.holdfast.delivery.stream;

import io.holdfast.api.Operation;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.rpc.v1.OfferedBranch;
import io.holdfast.rpc.v1.WorkerHello;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * What a worker or a service declares in the first frame of its stream.
 *
 * @param branches each with its fence and without, for callers that know the fence and for others; empty for a worker
 * @param implementations identifies the code of each branch; empty where the service has not named it
 * @param batchSizes of the operations that run in batches
 */
public record Hello(String name, int slots, String clientVersion, Set<BranchAddress> branches,
        Map<String, String> implementations, Map<BranchOperation, Integer> batchSizes) {

    /** One operation of the branch with this name. */
    public record BranchOperation(String branch, Operation operation) {}

    static final Hello NONE = new Hello("", 0, "", Set.of(), Map.of(), Map.of());

    private static final int MAX_SLOTS = 4_096;
    /** Bounds the calls that one operation may receive beyond the slots. */
    private static final int MAX_BATCH = 128;
    private static final int MAX_IMPLEMENTATION_CHARS = 256;
    private static final int MAX_NAME_CHARS = 64;

    /** @throws IllegalArgumentException with a message for the sender */
    static Hello parse(WorkerHello frame) {
        String name = frame.getName();
        require(!name.isEmpty() && name.length() <= MAX_NAME_CHARS && name.chars().allMatch(c -> c > ' ' && c < 0x7f),
                "a worker name must have 1 to " + MAX_NAME_CHARS + " visible ASCII characters");
        require(frame.getSlots() >= 1 && frame.getSlots() <= MAX_SLOTS,
                "a worker must have 1 to " + MAX_SLOTS + " slots, not " + frame.getSlots());
        Set<BranchAddress> branches = new HashSet<>();
        Map<String, String> implementations = new HashMap<>();
        Map<BranchOperation, Integer> batchSizes = new HashMap<>();
        for (OfferedBranch branch : frame.getBranchesList()) {
            branches.add(address(branch.getName(), branch.getFence()));
            branches.add(address(branch.getName(), ""));
            require(branch.getImplementation().length() <= MAX_IMPLEMENTATION_CHARS,
                    "the implementation name of a branch is too long; allowed: " + MAX_IMPLEMENTATION_CHARS
                            + " characters");
            implementations.putIfAbsent(branch.getName(), branch.getImplementation());
            Map.of(Operation.CONFIRM, branch.getConfirmBatch(), Operation.CANCEL, branch.getCancelBatch(),
                    Operation.ACTION, branch.getActionBatch()).forEach((operation, size) -> {
                        if (size > 1) {
                            batchSizes.putIfAbsent(new BranchOperation(branch.getName(), operation),
                                    Math.min(size, MAX_BATCH));
                        }
                    });
        }
        // Such a worker takes any status 200 for a commit, and such a service mixes up the nested transactions of tenants.
        String version = frame.getClientVersion();
        require(!version.isEmpty(), name + " reports no client version, so its Holdfast release is too old for this"
                + " server: upgrade its client library or worker. A custom client must set client_version");
        return new Hello(name, frame.getSlots(), version.substring(0, Math.min(version.length(), MAX_NAME_CHARS)),
                Set.copyOf(branches), Map.copyOf(implementations), Map.copyOf(batchSizes));
    }

    /** Whether it implements branches. Otherwise it is a worker, which makes calls to URLs. */
    public boolean isService() {
        return !branches.isEmpty();
    }

    private static BranchAddress address(String name, String fence) {
        try {
            return new BranchAddress(name, fence);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("invalid branch name or fence; allowed: " + BranchAddress.SYNTAX, e);
        }
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }
}
