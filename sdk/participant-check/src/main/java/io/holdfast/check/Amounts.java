package io.holdfast.check;

import io.holdfast.check.internal.ReportText;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a participant's state as named numbers. A missing amount counts as zero. Immutable.
 *
 * <pre>{@code
 * Amounts amounts = Amounts.of(Map.of("free", 5, "held", 0, "sold", 0));
 * }</pre>
 */
public final class Amounts {

    /** All amounts are zero. */
    public static final Amounts NONE = new Amounts(Map.of());

    private static final int MAX_NAMES = 1_000;
    private static final int MAX_DIGITS = 100;

    private final Map<String, BigDecimal> byName;

    private Amounts(Map<String, BigDecimal> byName) {
        this.byName = byName;
    }

    /**
     * Extracts all numbers from a value. Nested numbers get dotted names, such as {@code tea.free}.
     *
     * @param value a map, list, record or number; numeric strings count as numbers
     * @throws IllegalArgumentException if the value contains no numbers, or more than 1,000
     */
    public static Amounts of(@Nullable Object value) {
        Map<String, BigDecimal> found = new LinkedHashMap<>();
        collect("", value, found);
        if (found.isEmpty()) {
            throw new IllegalArgumentException("the amounts contain no number; allowed: an object, map, record or"
                    + " list of numbers, such as {\"free\": 5, \"held\": 0}");
        }
        return new Amounts(Collections.unmodifiableMap(found));
    }

    private static void collect(String name, @Nullable Object value, Map<String, BigDecimal> found) {
        if (value instanceof Map<?, ?> map) {
            map.forEach((key, inner) -> collect(inside(name, String.valueOf(key)), inner, found));
        } else if (value instanceof Iterable<?> items) {
            int index = 0;
            for (Object item : items) {
                collect(inside(name, Integer.toString(index++)), item, found);
            }
        } else if (value instanceof Record row) {
            for (RecordComponent component : row.getClass().getRecordComponents()) {
                collect(inside(name, component.getName()), read(row, component.getAccessor()), found);
            }
        } else if (value instanceof Number || value instanceof String) {
            BigDecimal number = number(value.toString());
            if (number != null) {
                found.put(name.isEmpty() ? "amount" : name, number);
            }
        }
        if (found.size() > MAX_NAMES) {
            throw new IllegalArgumentException("there are more than " + MAX_NAMES + " amounts; watch only those that"
                    + " the branch changes");
        }
    }

    private static String inside(String outer, String name) {
        return outer.isEmpty() ? name : outer + "." + name;
    }

    private static @Nullable Object read(Record row, Method accessor) {
        try {
            accessor.setAccessible(true);
            return accessor.invoke(row);
        } catch (IllegalAccessException | InvocationTargetException e) {
            throw new IllegalArgumentException("the amount " + accessor.getName() + " cannot be read", e);
        }
    }

    private static @Nullable BigDecimal number(String text) {
        try {
            BigDecimal number = text.length() > MAX_DIGITS ? null : new BigDecimal(text.strip());
            // An exponent of millions would become as many digits.
            return number == null || Math.abs((long) number.scale()) > MAX_DIGITS ? null : number;
        } catch (NumberFormatException e) {
            return null;
        }
    }

    /** Returns the names of all amounts. */
    Set<String> names() {
        return byName.keySet();
    }

    /** Returns an amount, or zero if it is missing. */
    public BigDecimal get(String name) {
        return byName.getOrDefault(name, BigDecimal.ZERO);
    }

    /** Adds amounts with the same name. */
    public Amounts plus(Amounts other) {
        return with(other, BigDecimal::add);
    }

    /** Subtracts amounts with the same name. */
    public Amounts minus(Amounts other) {
        return with(other, BigDecimal::subtract);
    }

    private Amounts with(Amounts other, BinaryOperator<BigDecimal> operation) {
        Map<String, BigDecimal> result = new LinkedHashMap<>();
        for (String name : allNames(other)) {
            result.put(name, operation.apply(get(name), other.get(name)));
        }
        return new Amounts(result);
    }

    private Set<String> allNames(Amounts other) {
        Set<String> names = new LinkedHashSet<>(byName.keySet());
        names.addAll(other.byName.keySet());
        return names;
    }

    /** The names whose amounts differ. */
    public Set<String> differing(Amounts other) {
        return allNames(other).stream().filter(name -> get(name).compareTo(other.get(name)) != 0)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** The names whose amounts are not 0. */
    public Set<String> moved() {
        return differing(NONE);
    }

    /** For the report, for example {@code free 5  held 0}. */
    String words(Predicate<String> isShown, String between) {
        return byName.keySet().stream().filter(isShown).map(name -> name + " " + ReportText.amount(get(name)))
                .collect(Collectors.joining(between));
    }

    /** Returns the amounts as an unmodifiable map. */
    public Map<String, BigDecimal> toMap() {
        return Collections.unmodifiableMap(byName);
    }

    @Override
    public String toString() {
        return words(name -> true, "  ");
    }
}
