package io.holdfast.router.rules;

import java.math.BigDecimal;

/**
 * A percentage of traffic and the upstream that receives it.
 *
 * @param weight hundredths of a percent: 500 is 5%
 */
public record Share(String upstream, int weight) {

    /** The weight for 100%. */
    public static final int ALL = 10_000;

    /** Returns the weight as a percentage, such as {@code 5} or {@code 0.05}. */
    public String percent() {
        return percent(weight);
    }

    /** Formats a weight as a percentage, such as {@code 5} or {@code 0.05}. */
    public static String percent(int weight) {
        return BigDecimal.valueOf(weight, 2).stripTrailingZeros().toPlainString();
    }

    /**
     * Parses a percentage such as {@code 5}, {@code 0.05} or {@code 20%} into a weight.
     *
     * @throws IllegalArgumentException unless it is between 0 and 100 with at most two decimals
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
