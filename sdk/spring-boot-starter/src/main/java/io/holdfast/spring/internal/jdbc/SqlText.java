package io.holdfast.spring.internal.jdbc;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Classifies each statement by its first keyword. A query that calls one of the {@link WritingFunctions} counts as a query. */
public final class SqlText {

    /** MariaDB executes a comment that starts with {@code !}, and applies {@code set statement} to the statement that follows. */
    private static final String START = "(?is)(?:\\s++|\\(|(?:--|#)[^\\n]*+(?:\\n|\\z)|/\\*(?!M?!).*?\\*/|/\\*M?!\\d*+"
            + "|set\\s++statement\\b.*?\\bfor\\b)*+";
    private static final Pattern QUERY = Pattern
            .compile(START
                    + "(?:(?:select|values|show|explain|describe|desc|checksum|table|with|do\\s++(?:get|release)_lock)\\b|\\z)");
    /** A query that can contain another statement. */
    private static final Pattern ENCLOSING = Pattern.compile(START + "(?:with\\b|explain\\b.*\\banaly[sz]e\\b)");
    private static final Pattern ENCLOSED_WRITE = Pattern.compile(
            "(?i)\\b(?:for\\s++(?:no\\s++key\\s++)?update\\b|as\\s++(?:update|delete)\\s*+(?:[,)]|from\\b)|(update|delete|merge(?=\\s++into\\b)|create|execute|insert(?!\\s*+\\())\\b)");
    private static final Pattern SELECT = Pattern.compile(START + "select\\b");
    private static final Pattern INTO_TABLE = Pattern.compile("(?i)\\binto\\b(?!\\s*+@)");
    private static final Pattern WRITES_LARGE_OBJECT = Pattern
            .compile("(?i)\\blo(?:write|_(?:from_bytea|create?|import|put|unlink|truncate(?:64)?))\"?\\s*+\\(");
    private static final Pattern SETTINGS = Pattern.compile(START + "(?:set|use|reset)\\b[^;]*+;?\\s*+");
    private static final Pattern LOCKS = Pattern.compile("(?i)\\b(?:for\\s++(?:no\\s++key\\s++)?(?:update|share)\\b"
            + "|lock\\s++in\\s++share\\s++mode|pg_(?:try_)?advisory_|get_lock\\b)");
    private static final Pattern CHANGES_ROWS = Pattern.compile("(?i)\\b(?:update|delete|merge|replace|call)\\b");
    private static final Pattern PLAIN_INSERT = Pattern
            .compile(START + "insert\\s++into\\b(?!.*\\b(?:select|update|conflict)\\b)[^;]*+;?\\s*+");
    private static final Pattern RETURNS_ROWS = Pattern.compile("(?i)\\b(?:returning|call|select)\\b");
    private static final Pattern TARGET = Pattern.compile(
            "(?i)\\b(?:into|update(?:\\s++(?:only|ignore|low_priority))*|delete\\s++from(?:\\s++only)?)\\s++([`\"]?(?:\\w++[`\"]?\\.[`\"]?)?\\w++)");
    private static final Pattern QUALIFIERS = Pattern.compile(".*\\.|\\W");
    private static final String OTHER_QUOTED = "|\"[^\"]*+\"|`[^`]*+`|--[^\\n]*+|/\\*(?!M?!).*?\\*/|(\\$\\w*+\\$).*?\\1";
    /** Literals, quoted names and comments: as in the standard, and with the backslash as an escape, as in MySQL. */
    private static final List<Pattern> QUOTED = List.of(Pattern.compile("(?s)'[^']*+'" + OTHER_QUOTED),
            Pattern.compile("(?s)'(?:[^'\\\\]++|\\\\.)*+'" + OTHER_QUOTED));

    private static final Pattern QUOTED_IN_MYSQL = Pattern.compile(
            "(?s)('(?:[^'\\\\]++|\\\\.)*+'|\"(?:[^\"\\\\]++|\\\\.)*+\"|`[^`]*+`)|(?:--(?=\\s)|#)[^\\n]*+|/\\*M?!\\d*+|/\\*.*?\\*/");

    /** A comment that is an operator elsewhere, and the reverse. */
    private static final Pattern DIFFERS_IN_MYSQL = Pattern.compile("#|--[\\d(?]");

    private static final Pattern ROLLBACK_TO = Pattern
            .compile(START + "rollback\\s++(?:work\\s++|transaction\\s++)?to\\b");

    private static final Pattern EVALUATES = Pattern
            .compile(START
                    + "(?:(?:select|values|table|with|insert|replace|update|delete|merge|call|do|explain)\\b|set\\s++@)");
    private static final Pattern READS_PREVIOUS = Pattern
            .compile("(?i)\\b(?:found_rows|row_count)\\s*+\\(|@@(?:session\\.)?(?:warning|error)_count");

    private static final Pattern DIAGNOSTICS = Pattern
            .compile("(?i)^[^;]*(?:\\brow_count\\s*+\\(|@@(?:session\\.)?(?:warning|error)_count)"
                    + "|^\\s*+(?:show\\b[^;]*\\b(?:warnings|errors)|get\\s++(?:current\\s++)?diagnostics)\\b");
    private static final Pattern FOUND_ROWS = Pattern.compile("(?i)\\bfound_rows\\s*+\\(");

    private SqlText() {
    }

    /**
     * Whether it has the same result after a query of Holdfast on its connection. It does not if it reads the outcome of the previous
     * statement, or must precede the snapshot, as {@code set transaction} and {@code lock table} must.
     */
    static boolean mayFollowOwnQuery(String sql) {
        return EVALUATES.matcher(sql).lookingAt() && !READS_PREVIOUS.matcher(sql).find();
    }

    /** Whether it reads the update count or the warnings of the previous statement. */
    public static boolean readsDiagnostics(String sql) {
        return DIAGNOSTICS.matcher(sql).find();
    }

    /** Whether it reads the number of rows of the previous query. */
    public static boolean readsFoundRows(String sql) {
        return FOUND_ROWS.matcher(sql).find();
    }

    static boolean onlyReads(String sql) {
        return statements(sql).allMatch(SqlText::isQuery);
    }

    private static boolean isQuery(String statement) {
        if (!QUERY.matcher(statement).lookingAt()
                || writesLargeObject(statement)) {
            return false;
        }
        boolean isEnclosing = ENCLOSING.matcher(statement).lookingAt();
        return !isEnclosing && !INTO_TABLE.matcher(statement).find()
                || readings(statement).noneMatch(code -> isEnclosing
                        ? ENCLOSED_WRITE.matcher(code).results().anyMatch(word -> word.group(1) != null)
                                || INTO_TABLE.matcher(code).find()
                        : SELECT.matcher(code).lookingAt() && INTO_TABLE.matcher(code).find());
    }

    static boolean writesLargeObject(String sql) {
        return WRITES_LARGE_OBJECT.matcher(sql).find();
    }

    /** A driver may accept several in one text. */
    public static Stream<String> statements(String sql) {
        int end = sql.indexOf(';');
        if (end < 0 || sql.substring(end + 1).isBlank()) {
            return Stream.of(sql);
        }
        return readings(sql).flatMap(rest -> Stream.of(rest.split(";"))).filter(part -> !part.isBlank());
    }

    /** Without literals, quoted names and comments. The dialect is unknown, so each reading counts that closes every literal. */
    private static Stream<String> readings(String sql) {
        List<String> readings = Stream
                .concat(QUOTED.stream(),
                        DIFFERS_IN_MYSQL.matcher(sql).find() ? Stream.of(QUOTED_IN_MYSQL) : Stream.empty())
                .map(quoted -> quoted.matcher(sql).replaceAll(" "))
                .filter(rest -> rest.indexOf('\'') < 0).toList();
        return readings.isEmpty() ? Stream.of(sql) : readings.stream();
    }

    /** Without the comments of MariaDB and MySQL, except those that they execute. */
    static String withoutComments(String sql) {
        return QUOTED_IN_MYSQL.matcher(sql).replaceAll(part -> part.group(1) == null ? " " : "$0");
    }

    /** Also without their literals. */
    public static String withoutLiterals(String sql) {
        return QUOTED_IN_MYSQL.matcher(sql).replaceAll(part -> part.group().startsWith("`") ? "$0" : " ");
    }

    public static boolean returnsToSavepoint(String statement) {
        return ROLLBACK_TO.matcher(statement).lookingAt();
    }

    /** Whether a query, or a part of one, takes a lock. */
    public static boolean locks(String sql) {
        return LOCKS.matcher(sql).find();
    }

    /** False for queries and for settings of the session. */
    public static boolean mayChangeData(String sql) {
        return statements(sql).anyMatch(one -> !isQuery(one) && !SETTINGS.matcher(one).matches());
    }

    /** As {@link #mayChangeData}, and false for a plain insert. */
    public static boolean mayChangeExistingRows(String sql) {
        return CHANGES_ROWS.matcher(sql).find() && mayChangeData(sql);
    }

    /** Whether it only adds the rows that it lists, and fails if one exists. */
    public static boolean isPlainInsert(String sql) {
        return PLAIN_INSERT.matcher(sql).matches();
    }

    /** Whether a write can also give data to its caller. */
    public static boolean mayReturnRows(String sql) {
        return RETURNS_ROWS.matcher(sql).find();
    }

    /** The table that a statement writes, with its schema if it names one, and without quotes. */
    public static Optional<String> target(String sql) {
        return TARGET.matcher(sql).results().findFirst().map(found -> found.group(1).replaceAll("[`\"]", ""));
    }

    /** The same as a {@link #tableName}. */
    public static Stream<String> writtenTables(String sql) {
        return target(sql).map(SqlText::tableName).stream();
    }

    /** In lower case. They include the names of its tables. */
    public static Set<String> words(String sql) {
        return Set.copyOf(List.of(sql.toLowerCase(Locale.ROOT).split("\\W+", 0)));
    }

    /** In lower case, without its schema and quotes. */
    public static String tableName(String qualified) {
        return QUALIFIERS.matcher(qualified).replaceAll("").toLowerCase(Locale.ROOT);
    }
}
