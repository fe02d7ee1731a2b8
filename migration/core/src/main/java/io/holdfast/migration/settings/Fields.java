package io.holdfast.migration.settings;

import io.holdfast.config.Unit;
import io.holdfast.config.YamlField;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
/** Reads the kinds of values that occur in several places of {@code move.yaml}. */
final class Fields {

    private static final Pattern TYPOGRAPHIC = Pattern.compile("[\\p{Cf}\\xA0\\x{2010}-\\x{201F}\\x{202F}]");

    private Fields() {
    }

    static String text(YamlField map, String key, String otherwise) {
        return map.nonEmpty(key).map(YamlField::text).orElse(otherwise);
    }

    static List<String> texts(YamlField list) {
        return list.list().stream().map(YamlField::freeText).toList();
    }

    /** Reads a list whose items may also be separated by commas or spaces. */
    static List<String> words(YamlField list) {
        return list.list().stream().flatMap(item -> Stream.of(plain(item).split("[,\\s]+")))
                .filter(word -> !word.isEmpty()).toList();
    }

    /** Reads a name that must equal the one in the application's code. */
    static String identifier(YamlField field, int maxChars) {
        String name = plain(field);
        if (name.length() > maxChars) {
            throw field.error("has " + name.length() + " characters; allowed: " + maxChars);
        }
        return name;
    }

    /** Rejects the characters that word processors substitute, because a name that contains one never matches. */
    static String plain(YamlField field) {
        Matcher pasted = TYPOGRAPHIC.matcher(field.freeText());
        if (pasted.find()) {
            throw field.error(String.format(Locale.ROOT,
                    "contains an invisible or typographic character (U+%04X); allowed: plain text",
                    pasted.group().codePointAt(0)));
        }
        return field.freeText();
    }

    static int count(YamlField map, String key, int otherwise) {
        return map.nonEmpty(key).map(Fields::count).orElse(otherwise);
    }

    private static int count(YamlField field) {
        try {
            int count = Math.toIntExact(Unit.COUNT.read(field.text()));
            if (count >= 0) {
                return count;
            }
        } catch (NumberFormatException | ArithmeticException e) {
            // Reported below.
        }
        throw field.invalid("a non-negative integer");
    }

    static <E extends Enum<E>> E choice(YamlField map, String key, List<E> choices, E otherwise) {
        return map.nonEmpty(key).map(field -> field.choice(choices, one -> one.name().toLowerCase(Locale.ROOT)))
                .orElse(otherwise);
    }
}
