package io.holdfast.seata.translation;

import io.holdfast.core.lock.Row;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the rows of an AT branch, {@code table:key,key;table:key}. Where the text is ambiguous it locks too much, which is safe. Thread-safe: no
 * state.
 */
final class LockKeys {

    private static final Pattern TABLE = Pattern
            .compile("(?:[\\p{L}\\p{N}_$#-]++|`[^`]++`|\"[^\"]++\"|\\[[^]]++]|[. ])++:");
    private static final Pattern QUOTES = Pattern.compile("[`\"\\[\\]]");

    private static final Pattern NUMBERS = Pattern.compile("[\\d_-]++");
    /** A byte array: its identity hash, or since 2.6 its elements. */
    private static final Pattern BINARY = Pattern.compile("\\[B@\\p{XDigit}++|\\[-?\\d{1,3}(?:, -?\\d{1,3})*+]");
    private static final String BRANCH_ID = "\\d{18,19}";
    private static final String ANY_BINARY = "(binary)";
    /** More than a transaction may lock. It bounds the work for an ambiguous text. */
    private static final int MAX_ROWS = 1_000_000;

    private LockKeys() {
    }

    /**
     * @param trustsBinaryKeys false to lock all binary values of a key column together
     * @throws IllegalArgumentException if the text names no table, or too many rows
     */
    static List<Row> parse(String text, boolean trustsBinaryKeys) {
        return parse(text.indexOf('[') < 0
                ? text
                : BINARY.matcher(text).replaceAll(key -> trustsBinaryKeys ? key.group().replace(",", "") : ANY_BINARY));
    }

    /**
     * {@code t:a;u:b,c} can also mean the keys {@code a;u:b} and {@code c} of {@code t}. The first one locks {@code u:b} in every branch alike.
     * The second is locked under both tables, unless {@code a} and {@code c} are numbers, which tables commonly share.
     */
    private static List<Row> parse(String text) {
        List<Row> rows = new ArrayList<>();
        Set<String> tables = new LinkedHashSet<>();
        Set<String> tablesWithText = new LinkedHashSet<>();
        // The Go client ends each table with a separator. A key that really ends so loses it, in every branch alike.
        for (int start = 0; start < text.length();) {
            int colon = text.indexOf(':', start);
            if (colon < 0) {
                throw new IllegalArgumentException("the lock key names no table");
            }
            int end = endOfTable(text, colon);
            String table = table(text.substring(start, colon));
            String[] keys = text.substring(colon + 1, end).split(",", -1);
            for (int i = 0; i < keys.length; i++) {
                String key = withoutSeparators(keys[i]);
                rows.add(new Row(table, key));
                if (i > 0) {
                    (NUMBERS.matcher(key).matches() ? tablesWithText : tables)
                            .forEach(earlier -> rows.add(new Row(earlier, key)));
                }
                if (rows.size() > MAX_ROWS) {
                    throw new IllegalArgumentException("the lock key names more than " + MAX_ROWS + " rows");
                }
            }
            tables.add(table);
            if (!NUMBERS.matcher(keys[keys.length - 1]).matches()) {
                tablesWithText.add(table);
            }
            start = end + 1;
        }
        return rows;
    }

    /** Whether a primary key consists of the xid and a branch id, in either order. */
    static boolean namesFenceRow(String text, String xid) {
        return text.contains(xid)
                && Pattern.compile(Pattern.quote(xid) + "_" + BRANCH_ID + "|" + BRANCH_ID + "_" + Pattern.quote(xid))
                        .matcher(text).find();
    }

    /** A separator that no table name follows is part of a key. */
    private static int endOfTable(String text, int from) {
        Matcher table = TABLE.matcher(text);
        for (int at = text.indexOf(';', from); at >= 0; at = text.indexOf(';', at + 1)) {
            if (table.region(at + 1, text.length()).lookingAt()) {
                return at;
            }
        }
        return text.length();
    }

    private static String withoutSeparators(String key) {
        int end = key.length();
        while (end > 0 && key.charAt(end - 1) == ';') {
            end--;
        }
        return key.substring(0, end);
    }

    /** Clients spell a table as the statement does, with or without quotes and schema. */
    private static String table(String name) {
        String bare = QUOTES.matcher(name).replaceAll("");
        return bare.substring(bare.lastIndexOf('.') + 1).strip().toLowerCase(Locale.ROOT);
    }
}
