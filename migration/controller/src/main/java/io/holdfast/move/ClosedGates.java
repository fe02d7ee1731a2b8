package io.holdfast.move;

import io.holdfast.migration.settings.Step;
import io.holdfast.router.internal.journal.Origin;
import io.holdfast.router.internal.journal.Revision;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reports a write to etcd that moved the migration forward although {@code advance} would have refused. */
record ClosedGates(Context context) {

    /**
     * Returns the report that the latest revisions need, if any.
     *
     * @param judged the caller's last evaluation; null if it has none
     */
    Optional<String> unrecorded(@Nullable Situation judged) {
        long seenAt = context.evidence().now() - context.evidence().guard().agoMillis();
        return context.rules().revisions().stream().takeWhile(row -> row.origin() != Origin.GATE_REPORT)
                .filter(row -> row.origin() == Origin.IMPORT)
                .filter(row -> judged == null ? row.changedAtMillis() > seenAt : row.number() > judged.row().revision())
                .flatMap(row -> report(row, judged).stream()).findFirst();
    }

    private Optional<String> report(Revision write, @Nullable Situation judged) {
        Step from = context.history().stepAt(write.number() - 1);
        Step to = context.history().stepAt(write.number());
        if (to == null || (from != null && !to.isAfter(from))) {
            return Optional.empty();
        }
        List<String> obstacles;
        if (judged != null && Objects.equals(judged.step(), from)) {
            obstacles = judged.obstacles(to);
        } else {
            obstacles = from == null ? List.of() : List.of("no controller had evaluated the gates at " + from);
        }
        return obstacles.isEmpty()
                ? Optional.empty()
                : Optional.of("a write to etcd (revision " + write.number() + ") advanced to " + to
                        + " past a closed gate: " + String.join("; ", obstacles));
    }

    /** Returns the report about the way to the current rules, which lasts until an operator or the controller changes them. */
    Optional<String> current() {
        return context.rules().revisions().stream()
                .takeWhile(row -> row.origin() != Origin.ADVANCE && row.origin() != Origin.OVERRIDE)
                .filter(row -> row.origin() == Origin.GATE_REPORT).findFirst().map(Revision::reason)
                .or(() -> context.evidence().guard().isAlive() ? Optional.empty() : unrecorded(null));
    }
}
