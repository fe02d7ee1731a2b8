package io.holdfast.engine;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.State;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.core.Branch;
import io.holdfast.core.Text;
import io.holdfast.core.Transaction;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Whether a Try may be relayed. It needs a registered branch with its address in an undecided TCC: nothing would ever cancel the
 * reservation of any other Try.
 */
public sealed interface TryAdmission {

    /** @param address as recorded now, with the parts that were bound since the registration */
    record Admitted(BranchAddress address, Transaction transaction) implements TryAdmission {}

    /** @param transaction null if there is none */
    record Rejected(ErrorCode code, String message, @Nullable Transaction transaction) implements TryAdmission {}

    /**
     * Admits a Try by the local state, which may be outdated. That is safe: a recorded address never changes, and the fence rejects a Try
     * that arrives after its Cancel. A rejection is based on the current state.
     */
    static CompletableFuture<TryAdmission> check(Coordinator coordinator, String gid, String branchId, String address) {
        return coordinator.peek(gid).thenCompose(local -> {
            TryAdmission admission = of(local, gid, branchId, address);
            return admission instanceof Admitted
                    ? CompletableFuture.completedFuture(admission)
                    : coordinator.find(gid)
                            .thenApply(view -> of(view == null ? null : view.transaction(), gid, branchId, address));
        });
    }

    private static TryAdmission of(@Nullable Transaction transaction, String gid, String branchId, String address) {
        if (transaction == null) {
            return new Rejected(ErrorCode.NOT_FOUND, "no transaction with gid " + gid, null);
        }
        if (transaction.isPrepared()) {
            return new Rejected(ErrorCode.WRONG_STATE, "a prepared transaction accepts no Try", transaction);
        }
        if (transaction.state() != State.TRYING) {
            return new Rejected(ErrorCode.WRONG_STATE,
                    "a Try is relayed only in the state TRYING; the state is " + transaction.state(), transaction);
        }
        Branch branch = transaction.branch(branchId);
        BranchAddress given = BranchAddress.tryParse(address);
        BranchAddress recorded = branch == null || given == null ? null : branch.address(given.name());
        if (given == null || recorded == null || !recorded.includes(given)) {
            return new Rejected(ErrorCode.INVALID, Text.clip("register the branch before its Try: transaction " + gid
                    + " has no branch " + branchId + " with the address " + address), transaction);
        }
        return new Admitted(recorded, transaction);
    }
}
