package io.holdfast.seata.translation;

import io.holdfast.core.lock.Row;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Parses the rows of an AT branch, {@code table:key,key;table:key}. Where the text is ambiguous it locks too much, which is safe. Thread-safe: no
 * state.
 */
final class LockKeys {

    private static final Pattern QUOTES = Pattern.compile("[`\"\\[\\]]");

    private static final int MAX_TABLE_CHARS = 64;
    /** A byte array: its identity hash, or since 2.6 its elements. */
    private static final Pattern BINARY = Pattern.compile("\\[B@\\p{XDigit}++|\\[-?\\d{1,3}(?:, -?\\d{1,3})*+]");
    private static final String BRANCH_ID = "\\d{18,19}";
    private static final String ANY_BINARY = "(binary)";
    /** More than a transaction may lock. It bounds the work for an ambiguous text. */
    private static final int MAX_ROWS = 1_000_000;

    private LockKeys() {
    }

    /**
     * Separators are not escaped, so the text after a {@code ;} can begin a table or continue a key. This locks the rows of both readings, and
     * identifies each key by its part before any {@code ;}.
     *
     * @throws IllegalArgumentException if the text names no table, or too many rows
     */
    static List<Row> parse(String text, Set<Risk> accepted) {
        Set<Row> rows = new LinkedHashSet<>();
        Set<String> tables = new LinkedHashSet<>();
        long count = 0;
        for (String segment : withoutBinary(text, accepted).split(";", -1)) {
            int colon = segment.indexOf(':');
            if (colon < 0 && tables.isEmpty() && !segment.isEmpty()) {
                throw new IllegalArgumentException("the lock key names no table");
            }
            String[] parts = segment.split(",", -1);
            boolean mayContinue = colon < 0 || !accepted.contains(Risk.KEY_SEPARATORS);
            count += parts.length + (mayContinue ? (parts.length - 1L) * tables.size() : 0);
            if (count > MAX_ROWS) {
                throw new IllegalArgumentException("the lock key names more than " + MAX_ROWS + " rows");
            }
            for (int i = 1; mayContinue && i < parts.length; i++) {
                for (String earlier : tables) {
                    rows.add(new Row(earlier, parts[i]));
                }
            }
            if (colon >= 0) {
                String table = table(segment.substring(0, colon));
                addKeys(rows, table, segment.substring(colon + 1).split(",", -1));
                tables.add(table);
            }
        }
        return List.copyOf(rows);
    }

    /** The first row of each statement. */
    static List<Row> firstRows(String text) {
        List<Row> rows = new ArrayList<>();
        for (String segment : withoutBinary(text, Set.of()).split(";", -1)) {
            int colon = segment.indexOf(':');
            if (colon >= 0) {
                int comma = segment.indexOf(',', colon);
                rows.add(new Row(table(segment.substring(0, colon)),
                        segment.substring(colon + 1, comma < 0 ? segment.length() : comma)));
            }
        }
        return rows;
    }

    /** Whether one statement repeats a key that can stand for different rows, as {@code a_b_c} does for two columns. */
    static boolean hasAmbiguousKeys(String text) {
        for (String segment : text.split(";", -1)) {
            Set<String> keys = new HashSet<>();
            for (String key : segment.substring(segment.indexOf(':') + 1).split(",", -1)) {
                if (key.indexOf('_') != key.lastIndexOf('_') && !keys.add(key)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static String withoutBinary(String text, Set<Risk> accepted) {
        return text.indexOf('[') < 0
                ? text
                : BINARY.matcher(text).replaceAll(
                        key -> accepted.contains(Risk.BINARY_KEYS) ? key.group().replace(",", "") : ANY_BINARY);
    }

    /** If the name of the table contains a colon, its remainder looks like a part of the first key. */
    private static void addKeys(Set<Row> rows, String table, String[] keys) {
        String remainder = keys[0].substring(0, keys[0].lastIndexOf(':', MAX_TABLE_CHARS) + 1);
        for (String key : keys) {
            rows.add(new Row(table, key));
            if (!remainder.isEmpty() && key.indexOf(':') < 0) {
                rows.add(new Row(table, remainder + key));
            }
        }
    }

    /** Whether a primary key consists of the xid and a branch id, in either order. */
    static boolean namesFenceRow(String text, String xid) {
        return text.contains(xid)
                && Pattern.compile(Pattern.quote(xid) + "_" + BRANCH_ID + "|" + BRANCH_ID + "_" + Pattern.quote(xid))
                        .matcher(text).find();
    }

    /** Clients spell a table as the statement does, with or without quotes and schema. */
    private static String table(String name) {
        String bare = QUOTES.matcher(name).replaceAll("");
        return bare.substring(bare.lastIndexOf('.') + 1).strip().toLowerCase(Locale.ROOT);
    }
}
