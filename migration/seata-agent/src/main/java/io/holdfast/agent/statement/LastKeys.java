package io.holdfast.agent.statement;

import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Seata;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.regex.Pattern;

/** Tracks whether the last generated key of a session is the application's, because the insert of an undo log replaces it. Thread-safe. */
final class LastKeys {

    private static final Pattern READ = Pattern.compile(
            "\\b(last_insert_id|lastval)\\W*?\\(\\s*\\)|@@(\\w+\\.)?(identity|last_insert_id)\\b",
            Pattern.CASE_INSENSITIVE);
    private static final Pattern ASSIGNMENT = Pattern.compile("\\blast_insert_id\\s*\\(\\s*+[^)]",
            Pattern.CASE_INSENSITIVE);
    /** The client's connections for which it is. */
    private static final Set<Object> OWN = Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private LastKeys() {
    }

    static Hook hook() {
        return Hook.onSeata("rm.datasource.undo.AbstractUndoLogManager", "flushUndoLogs",
                call -> () -> OWN.remove(call.argument(0)));
    }

    static void generatedOn(Object connection) {
        OWN.add(connection);
    }

    static void check(Object connection, String sql) {
        Unverifiable.require(Seata.xid() == null || !READ.matcher(sql).find() || OWN.contains(connection),
                "the last generated key may be that of an undo log. Use getGeneratedKeys, or read it in the local transaction of its INSERT");
        if (ASSIGNMENT.matcher(sql).find()) {
            generatedOn(connection);
        }
    }
}
