package io.holdfast.router.rules;

import java.math.BigDecimal;

/**
 * A part of the requests.
 *
 * @param upstream where it goes
 * @param weight   in hundredths of a percent: 500 is 5 %
 */
public record Share(String upstream, int weight) {

    /** All of them. */
    public static final int ALL = 10_000;

    /** The weight as people write it, for example {@code 5} or {@code 0.05}. */
    public String percent() {
        return percent(weight);
    }

    /** A weight as people write it, for example {@code 5} or {@code 0.05}. */
    public static String percent(int weight) {
        return BigDecimal.valueOf(weight, 2).stripTrailingZeros().toPlainString();
    }

    /**
     * Reads a percentage such as {@code 5}, {@code 0.05} or {@code 20 %}.
     *
     * @return the weight
     * @throws IllegalArgumentException if it is none; the message says what is allowed
     */
    public static int weight(String text) {
        String number = text.strip();
        if (number.endsWith("%")) {
            number = number.substring(0, number.length() - 1).strip();
        }
        try {
            int weight = new BigDecimal(number).movePointRight(2).intValueExact();
            if (weight >= 0 && weight <= ALL) {
                return weight;
            }
        } catch (ArithmeticException | NumberFormatException e) {
            // Told below.
        }
        throw new IllegalArgumentException("\"" + text + "\" is not allowed; allowed: 0 to 100, in steps of 0.01");
    }
}
