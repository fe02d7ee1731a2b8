package io.holdfast.client.internal.link;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What is added to an undecided TCC.
 *
 * @param branches new ones, before their Try is called
 * @param isJoined whether another process decides. A confirm becomes a cancel while the Try of one of these branches is not recorded
 * @param tried    Trys that have succeeded, to record
 * @param limit    how long to wait for the answer
 */
public record Registration(List<NewBranch> branches, boolean isJoined, List<Tried> tried, Duration limit) {
    public Registration {
        branches = List.copyOf(branches);
        tried = List.copyOf(tried);
    }

    /**
     * A Try that has succeeded.
     *
     * @param result for its Confirm; null if it returned nothing
     */
    public record Tried(String branchId, byte @Nullable [] result) {}
}
