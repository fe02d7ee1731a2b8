package io.holdfast.admin.health;

import io.holdfast.api.TransactionKind;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.auth.Principal;
import io.holdfast.core.Branch;
import io.holdfast.core.SagaOrder;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.dispatch.Address;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The newest transactions, as a sample of what the callers do. */
record RecentTransactions(List<Transaction> transactions) {

    private static final int SIZE = 1_000;

    static CompletableFuture<RecentTransactions> read(Coordinator coordinator, Executor executor) {
        return read(coordinator, executor, "", new ArrayList<>());
    }

    private static CompletableFuture<RecentTransactions> read(Coordinator coordinator, Executor executor, String cursor,
            List<Transaction> found) {
        return coordinator
                .list(new Coordinator.ListQuery(List.of(), null, "", 0, 0, null, null, cursor, SIZE - found.size(),
                        true))
                .thenComposeAsync(page -> {
                    found.addAll(page.transactions());
                    return found.size() >= SIZE || page.nextCursor().isEmpty()
                            ? CompletableFuture.completedFuture(new RecentTransactions(found))
                            : read(coordinator, executor, page.nextCursor(), found);
                }, executor);
    }

    Set<String> branchNames() {
        return transactions.stream().flatMap(transaction -> transaction.branches().stream())
                .flatMap(branch -> Stream.of(branch.forwardUrl(), branch.backwardUrl())).distinct()
                .map(BranchAddress::tryParse).filter(Objects::nonNull).map(BranchAddress::name)
                .collect(Collectors.toSet());
    }

    /** The tokens that began at least this many of the transactions. */
    List<String> tokens(int minimum) {
        // Seata's clients have no token; their label is an application name.
        return transactions.stream().filter(transaction -> !transaction.hasResources())
                .map(transaction -> transaction.terms().attributes().label(Principal.SERVICE_LABEL))
                .collect(Collectors.groupingBy(label -> label.isEmpty() ? Principal.ROOT.name() : label,
                        Collectors.counting()))
                .entrySet().stream().filter(entry -> entry.getValue() >= minimum).map(Map.Entry::getKey).toList();
    }

    /** Names participants by host, because the rest of a URL may be secret. */
    void findIrreversible(CheckResult.Builder result) {
        Set<String> reported = new HashSet<>();
        for (Transaction transaction : transactions) {
            List<Branch> branches = transaction.branches();
            for (int i = 0; i < branches.size(); i++) {
                Branch branch = branches.get(i);
                if (branch.backwardUrl().isEmpty() && !branch.forwardUrl().isEmpty() && mayNeedUndo(transaction, i)) {
                    String target = Address.authority(branch.forwardUrl());
                    if (reported.add(target)) {
                        result.find(target,
                                "Branch " + branch.branchId() + " of " + transaction.gid() + " cannot be undone.",
                                transaction.kind() == TransactionKind.SAGA
                                        ? "Add a compensation, or run the step after all steps that have one."
                                        : "Register the branch with a Cancel address.");
                    }
                }
            }
        }
    }

    private static boolean mayNeedUndo(Transaction transaction, int index) {
        return switch (transaction.kind()) {
            case TCC, XA -> true;
            case SAGA -> !followsAllCompensable(transaction, index);
            case MESSAGE, WORKFLOW -> false;
        };
    }

    /** A Saga may end with steps that are only ever retried. */
    private static boolean followsAllCompensable(Transaction transaction, int index) {
        List<Branch> branches = transaction.branches();
        SagaOrder order = transaction.terms().order();
        BitSet earlier = new BitSet();
        if (!order.concurrent()) {
            earlier.set(0, index);
        }
        Deque<Integer> open = new ArrayDeque<>(List.of(index));
        while (!open.isEmpty()) {
            for (int predecessor : order.predecessorsOf(open.remove(), branches.size())) {
                if (!earlier.get(predecessor)) {
                    earlier.set(predecessor);
                    open.add(predecessor);
                }
            }
        }
        return IntStream.range(0, branches.size())
                .allMatch(i -> earlier.get(i) || branches.get(i).backwardUrl().isEmpty());
    }
}
