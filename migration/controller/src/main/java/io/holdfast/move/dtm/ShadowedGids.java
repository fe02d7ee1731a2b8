package io.holdfast.move.dtm;

import io.holdfast.router.internal.dtm.DtmTransaction;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Finds the finished transactions whose calls dtm on BoltDB may have skipped: it stops reading the branches of a gid at the first branch of
 * a longer gid with that prefix. Not thread-safe.
 */
public final class ShadowedGids {

    /** The listed transactions whose gids are prefixes of the latest one, longest first. */
    private final Deque<DtmTransaction> prefixes = new ArrayDeque<>();

    /** Takes the next transaction in BoltDB's order, and returns the gids that it may have shadowed while they ran. */
    public List<String> shadowedBy(DtmTransaction next) {
        prefixes.removeIf(one -> !next.gid().startsWith(one.gid()) || next.gid().equals(one.gid()));
        List<String> shadowed = prefixes.stream().filter(one -> shadows(next, one)).map(DtmTransaction::gid).toList();
        prefixes.push(next);
        return shadowed;
    }

    /** A branch's key is its gid followed by a three-digit index, which begins with 0 for the first hundred. */
    private static boolean shadows(DtmTransaction longer, DtmTransaction shorter) {
        return longer.gid().charAt(shorter.gid().length()) <= '0'
                && longer.begunMillis().orElse(0) <= DtmTransaction.epochMillis(shorter.updateTime())
                        .orElse(Long.MAX_VALUE);
    }
}
