package io.holdfast.fence;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the locking reads of an XA Try that would not last until the decision. MariaDB releases shared locks at the prepare, and after a
 * restart InnoDB restores only the locks of modified rows. The statements are compared by their tables. Belongs to one thread.
 */
final class UnmodifiedLocks {

    private static final String NAME = "(?:[\\w$`]++\\.)?`?([\\w$]++)";
    private static final Pattern TEXT = Pattern.compile("'(?:[^'\\\\]++|\\\\.)*+'|--\\s[^\\n]*+|/\\*.*?\\*/",
            Pattern.DOTALL);
    private static final Pattern LOCK = Pattern
            .compile("\\b(?:(for\\s+update)|for\\s+share|lock\\s+in\\s+share\\s+mode)\\b");
    private static final Pattern TABLE = Pattern
            .compile("\\b(?:from|join|into|update(?:\\s+ignore|\\s+low_priority)*)\\s+" + NAME);
    private static final Pattern MODIFIES = Pattern
            .compile("^\\s*(update|delete|replace)\\b|\\bon\\s+duplicate\\s+key\\b");
    private static final Pattern INSERTS = Pattern.compile("\\s*insert\\b");
    private static final Pattern CALLS = Pattern.compile("[\\s{?=]*call\\b");

    /** An update whose only assignment keeps the value. */
    private static final Pattern KEEPS_ROW = Pattern
            .compile("\\bset\\s+([\\w.`]++)\\s*=\\s*\\1\\s*(?:where\\b|;?\\s*$)");
    /** They count only the rows whose values have changed. */
    private static final String CHANGED_ROWS = "show session status where variable_name in ('Handler_update', 'Handler_delete')";

    private record Lock(Set<String> tables, boolean isExclusive) {}

    private final List<Lock> locks = new ArrayList<>();
    private final Set<String> modified = new HashSet<>();
    private final Set<String> extended = new HashSet<>();
    private final LongSupplier changedRows;
    private boolean hasCalledProcedure;
    /** Before the first modification, if that follows a lock; negative otherwise. */
    private long changedBefore = -1;

    /** @param changedRows see {@link #changedRowsOf} */
    UnmodifiedLocks(LongSupplier changedRows) {
        this.changedRows = changedRows;
    }

    void observe(String statement) {
        String sql = TEXT.matcher(statement).replaceAll(" ").toLowerCase(Locale.ROOT);
        Matcher lock = LOCK.matcher(sql);
        if (KEEPS_ROW.matcher(sql).find() && MODIFIES.matcher(sql).find()) {
            locks.add(new Lock(tables(sql), true));
        } else if (MODIFIES.matcher(sql).find()) {
            if (modified.isEmpty() && !locks.isEmpty()) {
                changedBefore = changedRows.getAsLong();
            }
            modified.addAll(tables(sql));
        } else if (INSERTS.matcher(sql).lookingAt()) {
            TABLE.matcher(sql).results().findFirst().ifPresent(table -> extended.add(table.group(1)));
        } else if (lock.find()) {
            locks.add(new Lock(tables(sql.substring(0, lock.start())), lock.group(1) != null));
        }
        hasCalledProcedure |= CALLS.matcher(sql).lookingAt();
    }

    /** A counter of the session; negative if a proxy does not report it. */
    static long changedRowsOf(Connection connection) {
        try (Statement statement = connection.createStatement();
                ResultSet counters = statement.executeQuery(CHANGED_ROWS)) {
            long rows = -1;
            while (counters.next()) {
                rows = Math.max(rows, 0) + counters.getLong(2);
            }
            return rows;
        } catch (SQLException unsupported) {
            return -1;
        }
    }

    private static Set<String> tables(String sql) {
        return TABLE.matcher(sql).results().map(table -> table.group(1)).collect(Collectors.toSet());
    }

    /** @throws IllegalStateException if the Try has written under a lock that it may lose */
    void requireNone() {
        if (hasCalledProcedure || modified.isEmpty() && extended.isEmpty()) {
            return;
        }
        if (changedBefore >= 0 && !extended.isEmpty() && changedRows.getAsLong() == changedBefore) {
            modified.clear();
        }
        for (Lock lock : locks) {
            // The modified row of a parent protects what is appended to its children.
            boolean isBelowParent = lock.isExclusive() && !modified.isEmpty()
                    && !Collections.disjoint(lock.tables(), extended);
            if (!lock.tables().isEmpty() && Collections.disjoint(lock.tables(), modified) && !isBelowParent) {
                throw new IllegalStateException("an XA Try locks rows of " + lock.tables() + " without modifying them."
                        + " MariaDB and MySQL can release such locks before the decision, at the prepare or in a"
                        + " restart. Lock them with an update that changes a value, such as version = version + 1");
            }
        }
    }
}
