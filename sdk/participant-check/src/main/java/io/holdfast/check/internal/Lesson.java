package io.holdfast.check.internal;

import io.holdfast.check.Amounts;
import java.math.BigDecimal;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** How a branch moves the amounts. The plain runs teach it. */
public final class Lesson {

    /** What people call an amount that waits for Confirm or Cancel, at the beginning of a word. */
    private static final Pattern HOLD = Pattern.compile("(?:^|[^A-Za-z]|(?<=[a-z])(?=[A-Z]))"
            + "(?i:hold|held|reserv|lock|froz|freez|pending|blocked)");

    private final Map<Standing, Amounts> moves = new EnumMap<>(Standing.class);
    /** Moved by a Cancel, but not by its Try: they count calls. */
    private final Set<String> counters = new LinkedHashSet<>();

    public Lesson() {
        moves.put(Standing.NEW, Amounts.NONE);
        moves.put(Standing.REFUSING, Amounts.NONE);
    }

    boolean knows(Standing standing) {
        return moves.containsKey(standing);
    }

    /** The difference to the amounts before the branch. */
    Amounts of(Standing standing) {
        return moves.getOrDefault(standing, Amounts.NONE);
    }

    public boolean isCounter(String name) {
        return counters.contains(name);
    }

    /** Names of everything that branches move. */
    public Set<String> moved() {
        Set<String> names = new LinkedHashSet<>();
        moves.values().forEach(amounts -> names.addAll(amounts.moved()));
        names.removeAll(counters);
        return names;
    }

    /**
     * Notes what a branch has moved.
     *
     * @return amounts that cannot be right, with what they should have been moved by
     */
    Map<String, BigDecimal> learn(Standing standing, Amounts moved) {
        moves.put(standing, moved);
        return switch (standing) {
            case RELEASED -> notGivenBack(moved);
            case CONFIRMED -> notFinal(moved);
            case NEW, HELD, REFUSING -> Map.of();
        };
    }

    private Map<String, BigDecimal> notGivenBack(Amounts moved) {
        Map<String, BigDecimal> wrong = new LinkedHashMap<>();
        for (String name : moved.moved()) {
            if (of(Standing.HELD).moved().contains(name)) {
                wrong.put(name, BigDecimal.ZERO);
            } else {
                counters.add(name);
            }
        }
        return wrong;
    }

    /** A hold that is still there, or everything given back as by a Cancel. */
    private Map<String, BigDecimal> notFinal(Amounts moved) {
        Amounts held = of(Standing.HELD);
        boolean isAllBack = moved.moved().stream().allMatch(this::isCounter);
        Map<String, BigDecimal> wrong = new LinkedHashMap<>();
        for (String name : held.moved()) {
            boolean isTaken = held.get(name).signum() < 0;
            if (isAllBack && isTaken) {
                wrong.put(name, held.get(name));
            } else if (!isTaken && moved.get(name).signum() != 0 && HOLD.matcher(name).find()) {
                wrong.put(name, BigDecimal.ZERO);
            }
        }
        return wrong;
    }
}
