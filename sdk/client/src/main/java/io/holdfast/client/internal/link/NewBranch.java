package io.holdfast.client.internal.link;

import io.holdfast.api.Operation;
import java.util.List;

/**
 * A branch to register.
 *
 * @param branchId unique within the transaction
 * @param address  where its operations are called, for example {@code branch:stock}; in a URL {@code {op}} stands for the operation
 * @param payload  what each of them gets
 * @param after    with a Saga: ids of the branches whose actions have to be done first
 */
public record NewBranch(String branchId, String address, byte[] payload, List<String> after, Role role) {

    /** Which operations a branch has. */
    public enum Role {
        PARTICIPANT,
        /** An action without a compensation. */
        SIGNAL,
        /** The last action of a Saga, which tells a listener that all others have succeeded. */
        AFTER_SUCCESS,
        /** A compensation without an action, which tells a listener that all later branches are compensated. */
        AFTER_COMPENSATION
    }

    public NewBranch(String branchId, String address, byte[] payload, List<String> after) {
        this(branchId, address, payload, after, Role.PARTICIPANT);
    }

    public NewBranch {
        after = List.copyOf(after);
    }

    public NewBranch after(List<String> earlier) {
        return new NewBranch(branchId, address, payload, earlier, role);
    }

    /** Where an operation is called; empty if it is not. */
    public String address(Operation operation) {
        boolean isCalled = role == Role.PARTICIPANT || operation.isForward() == (role != Role.AFTER_COMPENSATION);
        return isCalled ? address.replace("{op}", operation.wireName()) : "";
    }
}
