package io.holdfast.client.internal.caller;

import io.holdfast.api.ErrorCode;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.client.internal.Contract;
import io.holdfast.client.internal.link.HttpCalls;
import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.link.NewBranch;
import io.holdfast.client.internal.link.NewTransaction;
import io.holdfast.client.internal.link.NoAnswerException;
import io.holdfast.client.internal.link.RefusedException;
import io.holdfast.client.internal.message.CommitCheck;
import io.holdfast.client.internal.participant.BranchScope;
import io.holdfast.client.internal.propagation.Scope;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds transactions that an earlier version has started, so that an operation that is retried after an upgrade does not start them again.
 * That version derived the same gids for all operations of a branch; only content and time tell which operation a transaction belongs to.
 */
public final class LegacyTransactions {

    private static final String LABEL = "holdfast.derived";

    /** What an earlier version has started under a gid, in the current phase. */
    private enum Match {
        NO_TRANSACTION, OTHER_CALLS, SAME_CALLS
    }

    private final ClientRuntime client;

    public LegacyTransactions(ClientRuntime client) {
        this.client = client;
    }

    /** Labels a new transaction with a derived gid, which may have the legacy form. */
    static void distinguish(Map<String, String> labels, String input) {
        LibraryLabels.addIfPossible(labels, LABEL, input);
    }

    /** Whether an existing transaction with a derived gid is known to have had another input. */
    boolean hasOtherInput(String gid, String input) {
        String recorded = Lookups.label(client.link(), gid, LABEL);
        return recorded != null && !recorded.equals(input);
    }

    /** Whether this version has begun a transaction with this derived gid. */
    public static boolean isDistinguished(Link link, String gid) {
        return Lookups.label(link, gid, LABEL) != null;
    }

    /** The gid under which an earlier version has started a Saga or a TCC with these calls; null if it has not. */
    @Nullable
    String find(BranchScope branch, DerivedGid derived, boolean isSaga, List<List<Capture.Call>> stages) {
        return find(branch, derived, isSaga, List.of(), stages);
    }

    /** The same for a message. */
    public @Nullable String findMessage(BranchScope branch, DerivedGid derived, List<List<Capture.Call>> stages) {
        return find(branch, derived, true, List.of(CommitCheck.legacyStep()), stages);
    }

    /** Whether an earlier version has submitted a message with this gid and these calls. */
    public boolean messageExists(String gid, List<List<Capture.Call>> stages) {
        return compare(gid, true, List.of(CommitCheck.legacyStep()), stages) == Match.SAME_CALLS;
    }

    /** A retry may skip what the data shows as done, so the search continues past transactions with other calls. */
    private @Nullable String find(BranchScope branch, DerivedGid derived, boolean isSaga, List<NewBranch> first,
            List<List<Capture.Call>> stages) {
        for (int skipped = 0;; skipped++) {
            String gid = derived.legacy(skipped);
            Match match = compare(gid, isSaga, first, stages);
            if (match == Match.NO_TRANSACTION) {
                return null;
            }
            if (match == Match.SAME_CALLS) {
                branch.skippedLegacy(skipped);
                return gid;
            }
        }
    }

    private Match compare(String gid, boolean isSaga, List<NewBranch> first, List<List<Capture.Call>> stages) {
        try {
            if (client.link().label(gid, LABEL) != null || isFromFirstPhase(gid)) {
                return Match.NO_TRANSACTION;
            }
            List<NewBranch> branches = new ArrayList<>(first);
            if (!stages.isEmpty()) {
                branches.addAll(
                        Steps.of(stages, List.of(), (call, id) -> new Steps.Place(id, anyInstance(call.contract()))));
            }
            // For an existing gid, this only compares the branches.
            client.link().begin(new NewTransaction(gid, isSaga, isSaga ? Duration.ZERO : client.settings().deadline(),
                    Map.of(), isSaga ? branches : unordered(branches), ClientRuntime.ANSWER_LIMIT));
            return Match.SAME_CALLS;
        } catch (RefusedException e) {
            if (e.code() == ErrorCode.NOT_FOUND) {
                return Match.NO_TRANSACTION;
            }
            if (e.code() == ErrorCode.BRANCH_CONFLICT || e.code() == ErrorCode.MODE_CONFLICT) {
                return Match.OTHER_CALLS;
            }
            throw OpenTransaction.refusedBegin(e);
        } catch (NoAnswerException e) {
            throw e.asUnavailable();
        }
    }

    /** Whether phase 2 runs here, and the transaction began before the decision: then the Try, action or step has started it. */
    private boolean isFromFirstPhase(String gid) {
        if (!(Scope.current() instanceof BranchScope branch) || branch.isForward()) {
            return false;
        }
        long decidedMillis = client.link().timeline(branch.gid()).decidedMillis();
        return client.link().timeline(gid).beganMillis() < decidedMillis;
    }

    private static List<NewBranch> unordered(List<NewBranch> branches) {
        return branches.stream()
                .map(branch -> new NewBranch(branch.branchId(), branch.address(), branch.payload(), List.of()))
                .toList();
    }

    /** An address that matches wherever the branch was recorded to run. */
    private String anyInstance(Contract contract) {
        String address = client.address(contract);
        return HttpCalls.isUrl(address) ? address : "branch:" + contract.name();
    }
}
