package io.holdfast.move.check;

import io.holdfast.move.data.OpenRow;
import io.holdfast.move.data.Side;
import io.holdfast.router.engine.Finding;
import io.holdfast.router.engine.Status;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Finds out whether an engine contradicts itself, or what a client was told. */
final class Contradictions {

    /** Engines remember ended transactions for this time. Later an unknown gid proves nothing. */
    static final long REMEMBERED_MILLIS = TimeUnit.HOURS.toMillis(24);

    private Contradictions() {
    }

    /** What a person has to look at; null for nothing. */
    static @Nullable String in(OpenRow row, Finding found) {
        Status status = found.status();
        if (status == Status.BROKEN) {
            return "terminated before completion: " + (found.reason().isEmpty() ? "settled manually" : found.reason());
        }
        if ("yes".equals(row.told()) && (status.isRollback()
                || status == Status.UNKNOWN && row.ageMillis() <= REMEMBERED_MILLIS)) {
            return "reported to the client as committed, but the engine "
                    + (status == Status.UNKNOWN ? "has no record of it" : "has rolled it back");
        }
        if ("no".equals(row.told()) && status.isCommit()) {
            return "reported to the client as rejected, but the engine has committed it";
        }
        String facts = row.facts();
        if (status.isCommit() && facts != null && !facts.startsWith(Side.CLASS_PREFIX) && !found.facts().isEmpty()
                && !facts.equals(found.facts())) {
            return "the facts differ: the journal has " + facts + ", the engine has " + found.facts();
        }
        return null;
    }
}
