package io.holdfast.move.data;

import io.holdfast.router.internal.journal.RowState;
import org.jspecify.annotations.Nullable;

/**
 * A row of the journal, as the check sees it.
 *
 * @param told      what the client was told; null for nothing
 * @param facts     what the flow has said; null for nothing
 * @param ageMillis since the first attempt
 * @param problem   what a person has to look at; null for nothing
 * @param isTaken   whether a takeover moves it now: until then no engine has the whole of it
 */
public record OpenRow(String id, String gid, String upstream, @Nullable String leftUpstream, RowState state,
        @Nullable String told, @Nullable String reason, @Nullable String facts, long ageMillis,
        @Nullable String problem, boolean isTaken) {}
