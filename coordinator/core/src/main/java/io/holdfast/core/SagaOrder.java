package io.holdfast.core;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/**
 * Which actions of a Saga wait for which others. For TCC only a graph counts, and it orders Confirms and Cancels alike.
 * <p>
 * Sequential: each waits for the one before it. Concurrent: action <em>i</em> waits for the actions that
 * {@code predecessors.get(i)} names by index; a missing or empty list waits for none. Compensations run in the reverse order.
 *
 * @param concurrent   whether the graph applies
 * @param predecessors per branch index, the indexes it waits for; validated acyclic by {@link #problem}
 * @param reversed     whether each branch of a TCC waits for the one that was registered after it
 * @param endsWithListener whether the last action of a Saga follows all others, and only reports their success. Once it is due, neither the
 *                     deadline nor a request cancels the Saga
 */
public record SagaOrder(boolean concurrent, List<List<Integer>> predecessors, boolean reversed,
        boolean endsWithListener) {

    /** The rules version that supports {@link #REVERSE}. */
    public static final int REVERSE_SINCE_VERSION = 5;

    /** For a TCC, whose branches are unknown when it begins: one call at a time, from the last branch to the first. */
    public static final SagaOrder REVERSE = new SagaOrder(true, List.of(), true, false);

    public static final SagaOrder SEQUENTIAL = new SagaOrder(false, List.of());

    /** The graph in which none waits for another. */
    public static final SagaOrder PARALLEL = new SagaOrder(true, List.of());

    /** The graph in which each waits for the one before it. */
    public static SagaOrder chain(int branches) {
        List<List<Integer>> predecessors = new ArrayList<>(branches);
        for (int i = 0; i < branches; i++) {
            predecessors.add(i == 0 ? List.of() : List.of(i - 1));
        }
        return new SagaOrder(true, predecessors);
    }

    public SagaOrder(boolean concurrent, List<List<Integer>> predecessors) {
        this(concurrent, predecessors, false, false);
    }

    public SagaOrder {
        predecessors = predecessors.stream().map(List::copyOf).toList();
    }

    /** Returns the indexes of the branches that one branch waits for in a graph. */
    public List<Integer> predecessorsOf(int index, int branchCount) {
        if (reversed) {
            return index + 1 < branchCount ? List.of(index + 1) : List.of();
        }
        return concurrent && index < predecessors.size() ? predecessors.get(index) : List.of();
    }

    /**
     * Says what is wrong with this order for a number of branches.
     *
     * @return a sentence, or the empty string if nothing is
     */
    public String problem(int branchCount) {
        if (predecessors.isEmpty()) {
            return "";
        }
        if (predecessors.size() > branchCount) {
            return "orders name branch " + (predecessors.size() - 1) + ", but there are only " + branchCount
                    + " branches";
        }
        int[] waiting = new int[branchCount];
        List<List<Integer>> followers = new ArrayList<>(branchCount);
        for (int i = 0; i < branchCount; i++) {
            followers.add(new ArrayList<>(2));
        }
        for (int i = 0; i < predecessors.size(); i++) {
            for (int earlier : predecessors.get(i)) {
                if (earlier < 0 || earlier >= branchCount) {
                    return "orders of branch " + i + " name branch " + earlier + ", but there are only " + branchCount
                            + " branches";
                }
                waiting[i]++;
                followers.get(earlier).add(i);
            }
        }
        return acyclic(waiting, followers) ? "" : "orders contain a cycle, so these actions would never start";
    }

    /**
     * Kahn's algorithm: removes actions that wait for nothing until none is left. It takes linear time, because callers
     * choose the input.
     */
    private static boolean acyclic(int[] waiting, List<List<Integer>> followers) {
        ArrayDeque<Integer> free = new ArrayDeque<>();
        for (int i = 0; i < waiting.length; i++) {
            if (waiting[i] == 0) {
                free.add(i);
            }
        }
        int left = waiting.length;
        while (!free.isEmpty()) {
            left--;
            for (int follower : followers.get(free.remove())) {
                if (--waiting[follower] == 0) {
                    free.add(follower);
                }
            }
        }
        return left == 0;
    }
}
