package io.holdfast.client;

import io.holdfast.api.Operation;
import io.holdfast.client.internal.caller.OperationReference;
import io.holdfast.client.internal.participant.BranchScope;
import io.holdfast.client.internal.payload.Payloads;
import java.util.function.Consumer;

/**
 * The branch operation that a method reference such as {@code stock::sell} refers to.
 *
 * @param branch    the name of the branch
 * @param operation the operation that the method implements
 * @param isXa      whether the branch uses XA
 * @deprecated pass the method reference to the {@code TestCoordinator} of {@code holdfast-test}
 */
@Deprecated
public record BranchMethod(String branch, Operation operation, boolean isXa) {

    /**
     * Resolves a method reference without calling the participant.
     *
     * @throws IllegalArgumentException if it does not refer to a branch method
     */
    public static <I> BranchMethod of(Consumer<? super I> reference) {
        OperationReference resolved = OperationReference.of(reference);
        return new BranchMethod(resolved.branch(), resolved.operation(), resolved.isXa());
    }

    /** Serializes a value to the JSON that a participant receives. */
    public static byte[] payload(Object value) {
        return Payloads.write(value);
    }

    /** Returns the {@link TransactionContext#key} of a branch. */
    public static String key(String gid, String branchId) {
        return BranchScope.keyOf(gid, branchId);
    }
}
