package io.holdfast.check;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;

/**
 * A comparison that must hold for the amounts after every call. Supports numbers, amount names, {@code + - * /}, parentheses and
 * {@code = != < <= > >=}. Immutable.
 *
 * <pre>{@code
 * Invariant invariant = Invariant.parse("free + held + sold = 5");
 * }</pre>
 */
public final class Invariant {

    private static final int MAX_CHARS = 1_000;

    private final String text;
    private final Set<String> names = new TreeSet<>();
    private final Sum left;
    private final IntPredicate comparison;
    private final Sum right;
    private int at;

    private interface Sum {
        BigDecimal of(Amounts amounts);
    }

    private Invariant(String text) {
        this.text = text;
        if (text.length() > MAX_CHARS) {
            throw new IllegalArgumentException(
                    "the invariant has " + text.length() + " characters; allowed: " + MAX_CHARS);
        }
        left = sum();
        comparison = comparison();
        right = sum();
        peek();
        if (at < text.length()) {
            throw problem("the end");
        }
    }

    /**
     * Parses an invariant.
     *
     * @throws IllegalArgumentException if the text is malformed; the message gives the position and the expected input
     */
    public static Invariant parse(String text) {
        return new Invariant(text);
    }

    /**
     * Evaluates the invariant.
     *
     * @throws IllegalArgumentException if it refers to an unknown amount, or divides by 0
     */
    public boolean holds(Amounts amounts) {
        for (String name : names) {
            if (!amounts.names().contains(name)) {
                throw new IllegalArgumentException("the invariant refers to " + name + ", which is not watched;"
                        + " watched: " + String.join(", ", amounts.names()));
            }
        }
        return comparison.test(left.of(amounts).compareTo(right.of(amounts)));
    }

    private Sum sum() {
        Sum sum = product();
        while (true) {
            Sum before = sum;
            if (accept('+')) {
                Sum next = product();
                sum = amounts -> before.of(amounts).add(next.of(amounts));
            } else if (accept('-')) {
                Sum next = product();
                sum = amounts -> before.of(amounts).subtract(next.of(amounts));
            } else {
                return sum;
            }
        }
    }

    private Sum product() {
        Sum product = value();
        while (true) {
            Sum before = product;
            if (accept('*')) {
                Sum next = value();
                product = amounts -> before.of(amounts).multiply(next.of(amounts), MathContext.DECIMAL128);
            } else if (accept('/')) {
                Sum next = value();
                product = amounts -> quotient(before.of(amounts), next.of(amounts));
            } else {
                return product;
            }
        }
    }

    private static BigDecimal quotient(BigDecimal dividend, BigDecimal divisor) {
        if (divisor.signum() == 0) {
            throw new IllegalArgumentException("the invariant divides by 0");
        }
        return dividend.divide(divisor, MathContext.DECIMAL128);
    }

    private Sum value() {
        if (accept('-')) {
            Sum value = value();
            return amounts -> value.of(amounts).negate();
        }
        if (accept('(')) {
            Sum inner = sum();
            if (!accept(')')) {
                throw problem(") or an operator");
            }
            return inner;
        }
        char first = peek();
        int from = at;
        if (isDigit(first)) {
            String number = word(c -> isDigit(c) || c == '.');
            try {
                BigDecimal value = new BigDecimal(number);
                return amounts -> value;
            } catch (NumberFormatException e) {
                at = from;
                throw problem("a number such as 5 or 0.5");
            }
        }
        if (Character.isJavaIdentifierStart(first)) {
            String name = word(c -> Character.isJavaIdentifierPart(c) || c == '.');
            names.add(name);
            return amounts -> amounts.get(name);
        }
        throw problem("a number, the name of an amount or (");
    }

    private String word(IntPredicate isPart) {
        int from = at;
        while (at < text.length() && isPart.test(text.charAt(at))) {
            at++;
        }
        return text.substring(from, at);
    }

    private static boolean isDigit(int c) {
        return c >= '0' && c <= '9';
    }

    private IntPredicate comparison() {
        peek();
        String sign = word(c -> "=!<>".indexOf(c) >= 0);
        return switch (sign) {
            case "=", "==" -> order -> order == 0;
            case "!=", "<>" -> order -> order != 0;
            case "<" -> order -> order < 0;
            case "<=" -> order -> order <= 0;
            case ">" -> order -> order > 0;
            case ">=" -> order -> order >= 0;
            default -> {
                at -= sign.length();
                throw problem("one of = != < <= > >=, or + - * /");
            }
        };
    }

    /** The next character that is no space; 0 at the end. */
    private char peek() {
        while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
            at++;
        }
        return at < text.length() ? text.charAt(at) : 0;
    }

    private boolean accept(char wanted) {
        if (peek() != wanted) {
            return false;
        }
        at++;
        return true;
    }

    private IllegalArgumentException problem(String allowed) {
        String found = at < text.length() ? "\"" + text.substring(at) + "\"" : "its end";
        return new IllegalArgumentException("the invariant \"" + text + "\" has a syntax error at " + found
                + "; expected: " + allowed);
    }

    @Override
    public String toString() {
        return text;
    }
}
