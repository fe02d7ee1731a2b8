package io.holdfast.spring;

import java.util.regex.Pattern;

/** Classifies a statement by its first keyword. A query that calls a writing function counts as a query. */
final class SqlText {

    private static final String START = "(?is)(?:\\s++|\\(|--[^\\n]*+\\n|/\\*.*?\\*/)*+";
    private static final Pattern READS = Pattern.compile(START + "(?:(?:select|values|show|explain|describe|table)\\b.*"
            + "|with\\b(?!.*\\b(?:insert|update|delete|merge)\\b).*)");
    private static final Pattern SETTINGS = Pattern.compile(START + "(?:set|use|reset)\\b[^;]*+;?\\s*+");

    private SqlText() {
    }

    static boolean onlyReads(String sql) {
        return READS.matcher(sql).matches();
    }

    /** False for queries and for settings of the session. */
    static boolean mayChangeData(String sql) {
        return !onlyReads(sql) && !SETTINGS.matcher(sql).matches();
    }
}
