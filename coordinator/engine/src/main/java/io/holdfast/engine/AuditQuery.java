package io.holdfast.engine;

import io.holdfast.core.Command.OperatorAction;
import io.holdfast.core.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * Selects audit lines. Null, 0 and an empty text match all.
 *
 * @param actor  the recorded actor, or either part of {@code TOKEN/PERSON}
 * @param before only older lines are listed
 */
public record AuditQuery(String gidPrefix, String actor, @Nullable OperatorAction action, long fromWallMillis,
        long toWallMillis, AuditPosition before, int limit) {

    public AuditQuery withGidPrefix(String prefix) {
        return new AuditQuery(prefix, actor, action, fromWallMillis, toWallMillis, before, limit);
    }

    boolean matches(AuditPage.Line line) {
        Transaction.Audit audit = line.audit();
        return line.gid().startsWith(gidPrefix) && (action == null || action == audit.action())
                && audit.wallMillis() >= fromWallMillis && (toWallMillis == 0 || audit.wallMillis() <= toWallMillis)
                && line.position().compareTo(before) < 0 && matchesActor(audit.actor());
    }

    private boolean matchesActor(String recorded) {
        return actor.isEmpty() || recorded.equals(actor) || recorded.startsWith(actor + "/")
                || recorded.endsWith("/" + actor);
    }
}
