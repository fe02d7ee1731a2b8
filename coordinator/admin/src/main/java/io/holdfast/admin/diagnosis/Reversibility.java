package io.holdfast.admin.diagnosis;

import io.holdfast.api.Mode;
import io.holdfast.api.TransactionKind;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.api.internal.MessageLabels;
import io.holdfast.core.Branch;
import io.holdfast.core.Branch.Progress;
import io.holdfast.core.Transaction;
import io.holdfast.runtime.call.ParentGid;
import java.util.Optional;
import java.util.regex.Pattern;

/** Recognizes work that cancelling a transaction does not reverse. */
public final class Reversibility {

    /** The gids that the Java SDK derives within a branch. Its earlier releases name no parent. */
    private static final Pattern DERIVED_GID = Pattern.compile("(.*:)?b-[0-9a-f]{32}-.+");

    private Reversibility() {
    }

    /** Whether a branch or an after-commit listener started the transaction. */
    public static boolean followsOtherWork(Transaction transaction) {
        String parent = ParentGid.of(transaction.terms().attributes());
        return (!parent.isEmpty() && !parent.equals(transaction.gid()))
                || Boolean.parseBoolean(transaction.terms().attributes().label(MessageLabels.AFTER_COMMIT))
                || DERIVED_GID.matcher(transaction.gid()).matches();
    }

    /** The first branch of a Java message, or of a Saga that follows a commit. It only checks whether the sender has committed. */
    public static Optional<Branch> commitCheck(Transaction transaction) {
        return transaction.branches().stream().findFirst().filter(Reversibility::isCommitCheck);
    }

    /** The commit check, unless it belongs to a Saga. The kind does not tell, because earlier releases stored messages as Sagas. */
    public static Optional<Branch> commitCheckOfMessage(Transaction transaction) {
        return transaction.terms().attributes().marksSaga() ? Optional.empty() : commitCheck(transaction);
    }

    public static boolean isCommitCheck(Branch branch) {
        return branch.address(BranchAddress.COMMIT_CHECK) != null;
    }

    /** An XA branch that has written nothing loses both its addresses. */
    public static boolean isReadOnly(Branch branch) {
        return branch.forwardUrl().isEmpty() && branch.backwardUrl().isEmpty();
    }

    /** The listener at the end of a Saga needs no reversal, because a Saga that reaches it cannot be cancelled. */
    public static boolean lacksReversal(Transaction transaction, Branch branch) {
        return !branch.forwardUrl().isEmpty() && branch.backwardUrl().isEmpty()
                && !transaction.endsWithListener(branch);
    }

    /** Whether the branch may have taken effect, and has no call that reverses it. */
    public static boolean staysInEffect(Transaction transaction, Branch branch) {
        return lacksReversal(transaction, branch) && (transaction.mode() == Mode.TCC
                ? transaction.kind() != TransactionKind.MESSAGE
                : branch.forward() != Progress.IDLE && branch.forward() != Progress.FAILED);
    }
}
