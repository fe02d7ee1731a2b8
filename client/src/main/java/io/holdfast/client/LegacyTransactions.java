package io.holdfast.client;

import io.holdfast.api.ErrorCode;
import io.holdfast.client.link.Link;
import io.holdfast.client.link.NewBranch;
import io.holdfast.client.link.NewTransaction;
import io.holdfast.client.link.NoAnswerException;
import io.holdfast.client.link.RefusedException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds transactions that an earlier version has started, so that an operation that is retried after an upgrade does not start them again.
 * That version derived the same gids for all operations of a branch; only content and time tell which operation a transaction belongs to.
 */
final class LegacyTransactions {

    private static final String LABEL = "holdfast.derived";
    /** The coordinator accepts 16 labels, and a TCC adds one more. */
    private static final int MAX_OTHER_LABELS = 14;

    private final Client client;

    LegacyTransactions(Client client) {
        this.client = client;
    }

    /** Labels a new transaction with a derived gid, which may have the legacy form. */
    static void distinguish(Map<String, String> labels, String input) {
        if (labels.size() <= MAX_OTHER_LABELS) {
            labels.put(LABEL, input);
        }
    }

    /** Whether an existing transaction with a derived gid is known to have had another input. */
    boolean hasOtherInput(String gid, String input) {
        String recorded = input(client.link(), gid);
        return recorded != null && !recorded.equals(input);
    }

    /** Whether this version has begun a transaction with this derived gid. */
    static boolean isDistinguished(Link link, String gid) {
        return input(link, gid) != null;
    }

    private static @Nullable String input(Link link, String gid) {
        try {
            return link.label(gid, LABEL);
        } catch (RefusedException e) {
            if (e.code() == ErrorCode.NOT_FOUND) {
                return null;
            }
            throw OpenTransaction.refusedBegin(e);
        } catch (NoAnswerException e) {
            throw e.asUnavailable();
        }
    }

    /** Whether an earlier version has started a Saga or a TCC with this gid and these calls. */
    boolean exists(String gid, boolean isSaga, List<List<Capture.Call>> stages) {
        return exists(gid, isSaga, List.of(), stages);
    }

    /** Whether an earlier version has submitted a message with this gid and these calls. */
    boolean messageExists(String gid, List<List<Capture.Call>> stages) {
        return exists(gid, true, List.of(CommitCheck.legacyStep()), stages);
    }

    private boolean exists(String gid, boolean isSaga, List<NewBranch> first, List<List<Capture.Call>> stages) {
        try {
            if (client.link().label(gid, LABEL) != null || isFromFirstPhase(gid)) {
                return false;
            }
            List<NewBranch> branches = new ArrayList<>(first);
            if (!stages.isEmpty()) {
                branches.addAll(
                        Steps.of(stages, List.of(), (call, id) -> new Steps.Place(id, anyInstance(call.contract()))));
            }
            // For an existing gid, this only compares the branches.
            client.link().begin(new NewTransaction(gid, isSaga, isSaga ? Duration.ZERO : client.settings().deadline(),
                    Map.of(), isSaga ? branches : unordered(branches), Client.ANSWER_LIMIT));
            return true;
        } catch (RefusedException e) {
            if (e.code() == ErrorCode.NOT_FOUND || e.code() == ErrorCode.BRANCH_CONFLICT
                    || e.code() == ErrorCode.MODE_CONFLICT) {
                return false;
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
        return HttpBranch.isUrl(address) ? address : "branch:" + contract.name();
    }
}
