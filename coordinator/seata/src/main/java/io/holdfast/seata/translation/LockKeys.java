package io.holdfast.seata.translation;

import io.holdfast.core.lock.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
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

    private LockKeys() {
    }

    /** @throws IllegalArgumentException if the text names no table */
    static List<Row> parse(String text) {
        List<Row> rows = new ArrayList<>();
        // The Go client ends each table with a separator. A key that really ends so loses it, in every branch alike.
        for (int start = 0; start < text.length();) {
            int colon = text.indexOf(':', start);
            if (colon < 0) {
                throw new IllegalArgumentException("the lock key names no table");
            }
            int end = endOfTable(text, colon);
            String table = table(text.substring(start, colon));
            for (String key : text.substring(colon + 1, end).split(",", -1)) {
                rows.add(new Row(table, withoutSeparators(key)));
            }
            start = end + 1;
        }
        return rows;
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
