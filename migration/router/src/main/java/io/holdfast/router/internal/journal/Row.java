package io.holdfast.router.internal.journal;

import org.jspecify.annotations.Nullable;

/**
 * What the journal has about a request.
 *
 * @param gid       of its transaction
 * @param upstream  where it is fixed
 * @param attempts  how often it has come, this time included
 * @param told      what its client was told: {@code yes}, {@code no}, {@code later}, {@code unknown}; null for nothing yet
 * @param reason    of a no; null for none
 * @param isTaken   whether an operator moves it to another engine now
 * @param ageMillis since its first attempt
 */
public record Row(String id, String gid, String upstream, int attempts, RowState state, @Nullable String told,
        @Nullable String reason, boolean isTaken, long ageMillis) {}
