package io.holdfast.spring.internal.jdbc;

import io.holdfast.fence.internal.DatabaseUrls;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the stored functions of PostgreSQL, MariaDB and MySQL that change data or query tables, by their definitions in the catalog. Thread-safe. */
public final class WritingFunctions {

    private static final Logger LOG = LoggerFactory.getLogger(WritingFunctions.class);
    private static final Pattern CALL = Pattern.compile("(?<![\\p{L}\\w$])([\\p{L}\\w$]++)[`\"]?+\\s*+\\(");
    private static final Pattern QUOTED_CALL = Pattern.compile("(?=[`\"]([^`\"]++)[`\"]\\s*+\\()");
    /** MariaDB needs no parentheses there. */
    private static final Pattern PROCEDURE_CALL = Pattern
            .compile("(?i)\\bcall\\b\\s*+(?:[\\p{L}\\w$`\"]++\\.)?[`\"]?([\\p{L}\\w$]++)");
    /** The keyword of a write, unless it is a quoted or qualified name, or a function. */
    private static final Pattern WRITE = Pattern
            .compile("(?i)(?<![.`\"@$])\\b(?:(?:insert|replace|merge|truncate|delete)\\b(?!\\s*+\\(|\\s++rows\\b)"
                    + "|update\\b[^;]*?\\bset\\b|(?:create|drop|alter)\\s++(?:(?:unlogged|materialized)\\s++)?(?:table|view|sequence|schema)\\b|refresh\\s++materialized\\b|setval\\s*+\\()");
    private static final Pattern READS_TABLE = Pattern.compile("(?is)\\bselect\\b.*\\bfrom\\b");
    /** The lock of a query reaches neither a subquery nor a view that is materialized first. */
    private static final Pattern UNLOCKED_IN_VIEW = Pattern
            .compile("(?i)\\(select\\b|\\b(?:group by|distinct|union|limit)\\b|\\b(?:sum|count|min|max|avg)\\(");
    /** A function can execute its literals. */
    private static final Pattern DYNAMIC = Pattern.compile("(?i)\\b(?:execute|dblink\\w*+|plpy|spi_\\w++)\\b");
    /** The keyword of a write, or computed SQL whose result is not used. */
    private static final Pattern DYNAMIC_WRITE = Pattern
            .compile(
                    "(?i)\\b(?:(?:insert|merge)\\s++into|(?<!for\\s)update\\s++(?:['%]|[^;]*?\\bset\\b)|delete\\s++from|truncate\\s)"
                            + "|(?:;|\\b(?:begin|then|else|loop))\\s++execute\\b(?![^;]*\\binto\\b)");
    /** Computed SQL that can run any code: it has a computed function name or expression, or does not begin in a literal. */
    private static final Pattern COMPUTED_CODE = Pattern.compile("(?is)%(?:\\d++\\$)?[Is]\\s*+\\(|\\|\\|\\s*+'\"?\\("
            + "|\\bselect\\s*+\\(?(?:%(?:\\d++\\$)?s|'\\s*+\\|\\|(?!\\s*+quote_))|\\A(?!.*['$][\\s(]*+(?:select|with)\\b)");
    /** Of PostgreSQL. The first group is a quoted name. */
    private static final Pattern LITERAL_OR_COMMENT = Pattern
            .compile("(?s)(\"[^\"\\n]*+\")|'[^']*+'|--[^\\n]*+|/\\*.*?\\*/"
                    + "|(?<![\\w$])(?:[eE]'(?:[^'\\\\]++|\\\\.|'')*+'|(\\$(?:[\\p{L}_]\\w*+)?\\$).*?\\2)");
    /** Objects of users have OIDs from 16384 on. */
    private static final String POSTGRESQL = "select proname, case when prosrc = '' then pg_get_functiondef(oid) else prosrc end,"
            + " provolatile = 'v', prolang in (select oid from pg_language where lanname = 'plpgsql' or lanname = 'sql' and prosrc !~* 'into')"
            + " from pg_proc where oid >= 16384";
    private static final String MARIADB = "select routine_name, coalesce(nullif(routine_definition, ''),"
            + " if(sql_data_access = 'MODIFIES SQL DATA' or routine_type = 'FUNCTION' and sql_data_access = 'CONTAINS SQL'"
            + " and is_deterministic = 'NO', 'insert', '')), true, routine_definition <> '' from information_schema.routines"
            + " where routine_schema <> 'sys' and routine_schema <> 'mysql'";
    private static final Map<String, String> CATALOGS = Map.of("PostgreSQL", POSTGRESQL, "MariaDB", MARIADB, "MySQL",
            MARIADB);
    private static final Set<String> OWN_QUERIES = Set.of(POSTGRESQL, MARIADB, Views.POSTGRESQL, Views.MARIADB);
    private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long EVICTION_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final Set<String> DIAGNOSTICS = Set.of("found_rows", "row_count", "last_insert_id", "count");
    /** By JDBC URL, because a router has several databases. */
    private static final Map<String, Names> KNOWN = new ConcurrentHashMap<>();

    private record Names(Set<String> writing, Set<String> querying, Set<String> onlyReading, Set<String> all,
            Views views, boolean isMariaDb,
            long readNanos) {
        static final Names NONE = new Names(Set.of(), Set.of(), Set.of(), Set.of(), Views.NONE, false, 0);
    }

    private WritingFunctions() {
    }

    /** Cheap. The queries of the catalog are exempt, because they may pass the same checks as a statement of the application. */
    public static boolean mayBeCalledBy(String sql) {
        return !OWN_QUERIES.contains(sql);
    }

    /**
     * Directly, or through a view.
     *
     * @throws IllegalStateException if the connection fails
     */
    public static boolean areCalledBy(String sql, Connection connection) {
        try {
            return mayBeCalledBy(sql)
                    && callsAny(sql, namesBefore(sql, connection));
        } catch (SQLException e) {
            throw new IllegalStateException("cannot determine whether a statement writes: " + e.getMessage(), e);
        }
    }

    /** As {@link #areCalledBy}, before they run. False if the database is unavailable. */
    public static boolean areCalledByAny(List<String> queries, DataSource database) {
        try (Connection connection = database.getConnection()) {
            Names names = namesOf(connection);
            return queries.stream().anyMatch(sql -> callsAny(sql, names));
        } catch (SQLException | RuntimeException e) {
            LOG.warn("Queries on direct connections are not checked for stored functions that write, because the"
                    + " database is unavailable: {}", e.toString());
            return false;
        }
    }

    /**
     * Whether a statement on MariaDB or MySQL reads the snapshot through a stored function or a view, even if it locks or writes itself.
     *
     * @throws IllegalStateException if the connection fails
     */
    public static boolean readSnapshotIn(String sql, Connection connection) {
        try {
            Names names = namesBefore(sql, connection);
            Predicate<String> callsOne = text -> !Collections.disjoint(names.querying(), callsIn(text));
            return names.isMariaDb() && (callsOne.test(codeOf(sql, true))
                    || names.views().reach(SqlText.words(sql), callsOne.or(UNLOCKED_IN_VIEW.asPredicate())));
        } catch (SQLException e) {
            throw new IllegalStateException("cannot determine what a statement reads: " + e.getMessage(), e);
        }
    }

    /** Whether a statement is the call of a routine that is known to only read. */
    static boolean isReadingCall(String sql, Connection connection) {
        String name = ReadingRoutines.calledBy(sql).orElse(null);
        try {
            return name != null && namesOf(connection).onlyReading().contains(name);
        } catch (SQLException e) {
            throw new IllegalStateException("cannot determine whether a statement writes: " + e.getMessage(), e);
        }
    }

    /** Whether a statement writes, by itself or through a function. */
    public static boolean mayChangeData(String sql, Connection connection) {
        return SqlText.mayChangeData(sql) || areCalledBy(sql, connection);
    }

    private static boolean callsAny(String sql, Names names) {
        Predicate<String> callsOne = text -> !Collections.disjoint(names.writing(), callsIn(text));
        return !names.writing().isEmpty() && (callsOne.test(codeOf(sql, names.isMariaDb()))
                || !names.views().definitions().isEmpty() && names.views().reach(SqlText.words(sql), callsOne));
    }

    /** Without literals and comments. */
    private static String codeOf(String sql, boolean isMariaDb) {
        return isMariaDb
                ? SqlText.withoutLiterals(sql)
                : LITERAL_OR_COMMENT.matcher(sql).replaceAll(part -> part.group(1) == null ? " " : "$0");
    }

    /** Whether any stored routine has one of these names. Even one that does not write may take locks. */
    public static boolean isAnyRoutine(Set<String> names, Connection connection) throws SQLException {
        return !names.isEmpty() && !Collections.disjoint(routinesOf(connection), names);
    }

    static Set<String> routinesOf(Connection connection) throws SQLException {
        return namesOf(connection).all();
    }

    /** Prefers outdated names to a query that would change the result of the statement. */
    private static Names namesBefore(String sql, Connection connection) throws SQLException {
        if (SqlText.mayFollowOwnQuery(sql)) {
            return namesOf(connection);
        }
        Names last = KNOWN.get(DatabaseUrls.of(connection.getMetaData()));
        if (last != null) {
            return last;
        }
        return (SqlText.readsFoundRows(sql) || SqlText.readsDiagnostics(sql)) && !DIAGNOSTICS.containsAll(callsIn(sql))
                ? namesOf(connection)
                : Names.NONE;
    }

    private static Names namesOf(Connection connection) throws SQLException {
        DatabaseMetaData database = connection.getMetaData();
        String catalog = CATALOGS.get(String.valueOf(database.getDatabaseProductName()));
        if (catalog == null) {
            return Names.NONE;
        }
        long now = System.nanoTime();
        KNOWN.values().removeIf(known -> now - known.readNanos() > EVICTION_NANOS);
        String url = DatabaseUrls.of(database);
        Names known = KNOWN.get(url);
        if (known == null || now - known.readNanos() > REFRESH_NANOS) {
            known = read(catalog, connection, now);
            KNOWN.put(url, known);
        }
        return known;
    }

    private static Names read(String catalog, Connection connection, long nowNanos) {
        Map<String, Set<String>> calls = new HashMap<>();
        Map<String, Set<String>> words = new HashMap<>();
        Set<String> writing = new HashSet<>();
        Set<String> querying = new HashSet<>();
        ReadingRoutines reading = new ReadingRoutines();
        Views views = Views.NONE;
        try (Statement statement = connection.createStatement(); ResultSet routines = statement.executeQuery(catalog)) {
            while (routines.next()) {
                String name = routines.getString(1).toLowerCase(Locale.ROOT);
                String text = String.valueOf(routines.getString(2));
                String code = codeOf(text, catalog.equals(MARIADB));
                boolean isDynamic = catalog.equals(POSTGRESQL) && DYNAMIC.matcher(code).find();
                calls.computeIfAbsent(name, overloaded -> new HashSet<>()).addAll(callsIn(isDynamic ? text : code));
                words.computeIfAbsent(name, overloaded -> new HashSet<>())
                        .addAll(SqlText.words(isDynamic ? text : code));
                reading.add(name, code, routines.getBoolean(4));
                if (Stream.of(code.split(";"))
                        .anyMatch(one -> READS_TABLE.matcher(one).find() && !SqlText.locks(one))) {
                    querying.add(name);
                }
                // PostgreSQL itself refuses the other writes of a function that is not volatile.
                if (SqlText.writesLargeObject(isDynamic ? text : code) || routines.getBoolean(3)
                        && (WRITE.matcher(code).find() || isDynamic
                                && (DYNAMIC_WRITE.matcher(text).find() || COMPUTED_CODE.matcher(text).find()))) {
                    writing.add(name);
                }
            }
            if (!writing.isEmpty() || catalog.equals(MARIADB)) {
                views = Views.read(catalog.equals(MARIADB) ? Views.MARIADB : Views.POSTGRESQL, connection);
            }
        } catch (SQLException | RuntimeException e) {
            LOG.debug("Stored functions cannot be checked, because the catalog is not readable through this connection",
                    e);
        }
        for (Map.Entry<String, Set<String>> routine : calls.entrySet()) {
            views.reachedBy(words.getOrDefault(routine.getKey(), Set.of()))
                    .forEach(view -> routine.getValue().addAll(callsIn(view)));
        }
        Set<String> writers = withCallers(writing, calls);
        return new Names(writers, withCallers(querying, calls), reading.names(writers), calls.keySet(), views,
                catalog.equals(MARIADB), nowNanos);
    }

    /** @param calls the names that each routine calls */
    static Set<String> withCallers(Set<String> routines, Map<String, Set<String>> calls) {
        Set<String> found = new HashSet<>(routines);
        for (int known = 0; known < found.size();) {
            known = found.size();
            calls.forEach((name, called) -> {
                if (!Collections.disjoint(found, called)) {
                    found.add(name);
                }
            });
        }
        return found;
    }

    /** The names that are followed by a parenthesis or follow {@code call}, in lower case. */
    public static Set<String> callsIn(String sql) {
        return Stream.of(CALL, QUOTED_CALL, PROCEDURE_CALL).flatMap(call -> call.matcher(sql).results())
                .map(call -> call.group(1).toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
    }
}
