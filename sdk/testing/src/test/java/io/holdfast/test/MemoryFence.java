package io.holdfast.test;

import io.holdfast.api.Operation;
import io.holdfast.fence.Delivery;
import io.holdfast.fence.Fence;
import io.holdfast.fence.FenceResult;
import io.holdfast.fence.Passage;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;

/** Remembers the last operation of each branch. What a method does before it fails is not undone. */
final class MemoryFence implements Fence {

    private final Map<String, Operation> done = new HashMap<>();

    @Override
    public String kind() {
        return "memory";
    }

    @Override
    public String id() {
        return "";
    }

    @Override
    public synchronized Passage pass(Delivery delivery, Callable<?> method) throws Exception {
        String key = delivery.call().gid() + "\n" + delivery.call().branchId();
        Operation operation = delivery.call().operation();
        Operation before = done.get(key);
        boolean undone = before == Operation.CANCEL || before == Operation.COMPENSATE;
        if (before == operation || before == Operation.CONFIRM && operation == Operation.TRY) {
            return new Passage(FenceResult.ALREADY_DONE, null);
        }
        if (undone) {
            return new Passage(FenceResult.REFUSED, null);
        }
        boolean undoes = operation == Operation.CANCEL || operation == Operation.COMPENSATE;
        if (before == null && undoes) {
            done.put(key, operation);
            return new Passage(FenceResult.EMPTY, null);
        }
        Object value = method.call();
        done.put(key, operation);
        return new Passage(FenceResult.RAN, value);
    }
}
