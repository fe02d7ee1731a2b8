package io.holdfast.seata.translation;

import io.holdfast.core.lock.Row;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Clients name a row as their statement, driver and time zone spell it. This adds a name that they share. Thread-safe: no state. */
final class RowSpellings {

    private static final Pattern TIMESTAMP = Pattern
            .compile("(?:\\d{4}-\\d\\d-\\d\\d[T ]|(?<![^_]))\\d\\d:(?<minute>\\d\\d)"
                    + "(?::(?<second>\\d\\d)(?:\\.\\d++)?)?(?:Z|[+-]\\d\\d(?::\\d\\d)?)?");
    /** A time zone can shift it to the previous day. */
    private static final Pattern DATE = Pattern.compile("(?<![^_])\\d{4}-\\d\\d-\\d\\d(?![^_])");
    /** A driver setting decides whether {@code YEAR} is a date. */
    private static final Pattern NEW_YEAR = Pattern.compile("(?<![^_])(?<year>\\d{4})-(?:01-01|(?<eve>12-31))(?![^_])");
    /** A driver setting decides whether {@code TINYINT(1)} is a number. */
    private static final Pattern BOOLEAN = Pattern.compile("(?<![^_])(?:true|false)(?![^_])");
    private static final Pattern PARTITION = Pattern.compile("[a-z]*+\\d[a-z\\d]*+|default|part|p");
    private static final Pattern DIGITS = Pattern.compile("\\d++");
    private static final String ANY_TABLE = "*";
    /** A driver setting decides whether {@code CHAR} values are padded. */
    private static final Pattern PADDING = Pattern.compile("(?<=[^ ]) ++(?![^_])");
    /** An INSERT names a decimal key as the application has written it, and an UPDATE with the scale of its column. */
    private static final Pattern DECIMAL = Pattern.compile("(?<![^_])-?\\d{1,65}\\.\\d{1,40}(?![^_])");
    private static final int ZONE_STEP_MINUTES = 15;

    private RowSpellings() {
    }

    /**
     * The given names stay locked, so that a change of the configuration releases nothing.
     *
     * @param hasTableAliases whether a table can have unrelated names. In MySQL, a partition is no table, and there are no synonyms
     */
    static List<Row> withCommonNames(List<Row> rows, boolean hasTableAliases, Set<Risk> accepted) {
        List<Row> all = new ArrayList<>(rows);
        for (Row row : rows) {
            String table = accepted.contains(Risk.TABLE_ALIASES)
                    ? row.table()
                    : hasTableAliases ? ANY_TABLE : parentOf(row.table());
            for (String key : accepted.contains(Risk.ROW_SPELLINGS) ? List.of(row.key()) : commonKeys(row.key())) {
                Row common = new Row(table, key);
                if (!common.equals(row)) {
                    all.add(common);
                }
            }
        }
        return all;
    }

    /** The tables of the rows, without the suffixes of shards. */
    static Set<String> logicalTables(List<Row> rows) {
        return rows.stream().map(Row::table).distinct().filter(table -> !table.equals(ANY_TABLE))
                .map(table -> DIGITS.matcher(parentOf(table)).replaceAll("")).collect(Collectors.toSet());
    }

    static String parentOf(String table) {
        int end = table.length();
        for (int at = table.lastIndexOf('_'); at > 0
                && PARTITION.matcher(table).region(at + 1, end).matches(); at = table.lastIndexOf('_', at - 1)) {
            end = at;
        }
        return table.substring(0, end);
    }

    private static List<String> commonKeys(String key) {
        String withYears = NEW_YEAR.matcher(key).replaceAll(
                date -> Integer.toString(Integer.parseInt(date.group("year")) + (date.group("eve") == null ? 0 : 1)));
        return withYears.equals(key) ? List.of(commonKey(key)) : List.of(commonKey(key), commonKey(withYears));
    }

    private static String commonKey(String key) {
        String unscaled = DECIMAL.matcher(PADDING.matcher(key).replaceAll(""))
                .replaceAll(number -> new BigDecimal(number.group()).stripTrailingZeros().toPlainString());
        return BOOLEAN
                .matcher(TIMESTAMP.matcher(DATE.matcher(unscaled).replaceAll("00:00"))
                        .replaceAll(RowSpellings::inAnyZone))
                .replaceAll(value -> value.group().equals("true") ? "1" : "0");
    }

    private static String inAnyZone(MatchResult timestamp) {
        return "(time " + Integer.parseInt(timestamp.group("minute")) % ZONE_STEP_MINUTES + ":"
                + Objects.requireNonNullElse(timestamp.group("second"), "00") + ")";
    }
}
