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
public record NewBranch(String branchId, String address, byte[] payload, List<String> after) {
    public NewBranch {
        after = List.copyOf(after);
    }

    /** Where an operation is called. */
    public String address(Operation operation) {
        return address.replace("{op}", operation.wireName());
    }
}
