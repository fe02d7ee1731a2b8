package io.holdfast.spring;

import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Classifies each statement by its first keyword. A query that calls a writing function counts as a query. */
final class SqlText {

    private static final String START = "(?is)(?:\\s++|\\(|--[^\\n]*+\\n|/\\*.*?\\*/)*+";
    private static final Pattern READS = Pattern.compile(START + "(?:(?:select|values|show|explain|describe|table)\\b.*"
            + "|with\\b(?!.*\\b(?:insert|update|delete|merge)\\b).*)");
    private static final Pattern SETTINGS = Pattern.compile(START + "(?:set|use|reset)\\b[^;]*+;?\\s*+");
    /** Literals, quoted names and comments. */
    private static final Pattern QUOTED = Pattern
            .compile(
                    "(?s)'(?:[^'\\\\]++|\\\\.)*+'|'[^']*+'|\"[^\"]*+\"|`[^`]*+`|--[^\\n]*+|/\\*.*?\\*/|(\\$\\w*+\\$).*?\\1");

    private SqlText() {
    }

    static boolean onlyReads(String sql) {
        return statements(sql).allMatch(statement -> READS.matcher(statement).matches());
    }

    /** A driver may accept several in one text. */
    private static Stream<String> statements(String sql) {
        return sql.indexOf(';') < 0
                ? Stream.of(sql)
                : Stream.of(QUOTED.matcher(sql).replaceAll(" ").split(";")).filter(part -> !part.isBlank());
    }

    /** False for queries and for settings of the session. */
    static boolean mayChangeData(String sql) {
        return statements(sql).anyMatch(one -> !READS.matcher(one).matches() && !SETTINGS.matcher(one).matches());
    }
}
