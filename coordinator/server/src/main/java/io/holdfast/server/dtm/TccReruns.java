package io.holdfast.server.dtm;

import io.holdfast.core.Branch;
import io.holdfast.core.Transaction;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Tracks callers that run an undecided TCC or XA transaction again. A submit confirms every registered branch, so a rerun must repeat all
 * branches of the earlier run, whose Trys may have failed. Thread-safe. The state is in the leader's memory.
 */
final class TccReruns {
    /** Entries of transactions that are never repeated in full remain, so the oldest ones are evicted. */
    private static final int MAX_REMEMBERED = 100_000;
    /** dtm's clients append two digits for each level. */
    private static final Pattern NESTED_BRANCH = Pattern.compile("(0[1-9]|[1-9][0-9]){2,}");

    /** @param omitted the branches that the latest run has not registered yet */
    private record Rerun(int earlierBranches, Set<String> omitted) {}

    private final LinkedHashMap<String, Rerun> reruns = new LinkedHashMap<>();

    static boolean isNested(String branchId) {
        return NESTED_BRANCH.matcher(branchId).matches();
    }

    /** Records a prepare. Nested branches need no repetition, because the barrier skips the Try that registers them. */
    synchronized void prepared(Transaction stored) {
        if (stored.branches().isEmpty()) {
            reruns.remove(stored.gid());
            return;
        }
        Set<String> earlier = stored.branches().stream().map(Branch::branchId).filter(id -> !isNested(id))
                .collect(Collectors.toCollection(TreeSet::new));
        reruns.put(stored.gid(), new Rerun(earlier.size(), earlier));
        if (reruns.size() > MAX_REMEMBERED) {
            reruns.pollFirstEntry();
        }
    }

    synchronized void registered(String gid, String branchId) {
        Rerun rerun = reruns.get(gid);
        if (rerun != null && rerun.omitted.remove(branchId) && rerun.omitted.isEmpty()) {
            reruns.remove(gid);
        }
    }

    /** Returns the branches that a rerun has left out. A prepare without any repeated branch may be a late duplicate, and is no rerun. */
    synchronized List<String> omitted(String gid) {
        Rerun rerun = reruns.get(gid);
        return rerun == null || rerun.omitted.size() == rerun.earlierBranches ? List.of() : List.copyOf(rerun.omitted);
    }
}
