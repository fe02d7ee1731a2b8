package io.holdfast.seata.translation;

import io.holdfast.core.lock.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Parses the rows of an AT branch, {@code table:key,key;table:key}. Thread-safe: no state. */
final class LockKeys {

    private static final Pattern QUOTES = Pattern.compile("[`\"\\[\\]]");
    /** Since 2.6, a client lists the elements of a byte array. */
    private static final Pattern BINARY = Pattern.compile("\\[-?\\d{1,3}(?:, -?\\d{1,3})*+]");

    private LockKeys() {
    }

    /**
     * Separators are not escaped. The text after a {@code ;} continues a key unless it begins with {@code table:}, and a key is identified by
     * its part before any {@code ;}, so that it is the same in either reading.
     *
     * @param defaultSchema the qualifier that a table has if its name has none
     * @throws IllegalArgumentException if the text names no table
     */
    static List<Row> parse(String text, String defaultSchema) {
        List<Row> rows = new ArrayList<>();
        String table = null;
        for (String segment : withoutBinaryCommas(text).split(";", -1)) {
            String[] keys = segment.split(",", -1);
            int colon = keys[0].indexOf(':');
            if (colon >= 0) {
                table = table(keys[0].substring(0, colon), defaultSchema);
                rows.add(new Row(table, keys[0].substring(colon + 1)));
            }
            if (table != null) {
                for (int i = 1; i < keys.length; i++) {
                    rows.add(new Row(table, keys[i]));
                }
            } else if (!segment.isEmpty()) {
                throw new IllegalArgumentException("the lock key names no table");
            }
        }
        return rows;
    }

    private static String withoutBinaryCommas(String text) {
        return text.indexOf('[') < 0 ? text : BINARY.matcher(text).replaceAll(key -> key.group().replace(",", ""));
    }

    /** Clients spell a table as the statement does, with or without quotes and schema. */
    private static String table(String spelling, String defaultSchema) {
        String name = QUOTES.matcher(spelling).replaceAll("").strip().toLowerCase(Locale.ROOT);
        return name.startsWith(defaultSchema + ".") ? name.substring(defaultSchema.length() + 1) : name;
    }
}
