package io.holdfast.agent.persistence;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.HiddenContext;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the row of an entity past its session. Hibernate's {@code getDatabaseSnapshot} loses embedded values since version 6. */
final class CurrentRows {

    private static final ThreadLocal<Boolean> IS_READING = ThreadLocal.withInitial(() -> false);

    private CurrentRows() {
    }

    static List<Hook> hooks() {
        return Collections.singletonList(
                Hook.onSeata("rm.datasource.AbstractConnectionProxy", "prepareStatement",
                        call -> IS_READING.get() ? addLock(call) : null));
    }

    /** Returns the stored counterpart of each value, or nothing without a row. */
    static List<?> read(Object session, String entityName, Object entity, List<LoadedValue> values) {
        if (values.isEmpty()) {
            return Collections.emptyList();
        }
        // Hibernate would run a pending batch before the query, and thus without an undo log.
        Members.call(Members.get(session, "getJdbcCoordinator"), "executeBatch");
        Runnable restore = HiddenContext.enter();
        try {
            // With the constant, each row is an array.
            List<?> rows = lock(session, entityName, entity,
                    values.stream().map(value -> "e." + value.path).collect(Collectors.joining(", ", "", ", 1")));
            return rows.isEmpty() ? rows : Arrays.asList((Object[]) rows.get(0)).subList(0, values.size());
        } finally {
            restore.run();
        }
    }

    /** @param selection in HQL, with the alias {@code e} */
    static List<?> lock(Object session, String entityName, Object entity, String selection) {
        Object query = Members.get(session, "createQuery",
                "select " + selection + " from " + entityName + " e where e = :entity");
        Members.call(query, "setParameter", "entity", entity);
        Members.call(query, "setHint", "org.hibernate.flushMode", "MANUAL");
        IS_READING.set(true);
        try {
            return (List<?>) Members.get(query, "list");
        } finally {
            IS_READING.remove();
        }
    }

    /** Under REPEATABLE READ, InnoDB returns the current row only to a locking read. */
    private static @Nullable Completion addLock(Call call) {
        IS_READING.remove();
        String sql = (String) call.argument(0);
        // PostgreSQL cannot lock an outer join or a union.
        if (!Members.get(call.target(), "getDbType").equals("postgresql")
                || Stream.of(" join ", " union ").noneMatch(sql::contains)) {
            call.arguments()[0] = sql + " for update";
        }
        return null;
    }
}
