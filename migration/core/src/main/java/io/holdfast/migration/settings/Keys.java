package io.holdfast.migration.settings;

import io.holdfast.config.YamlField;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/** The sources of the routing keys. In each list, the first source that yields a value wins. */
public record Keys(List<KeySource> key, List<KeySource> merchant, List<KeySource> domain) {

    /** No source is configured. */
    public static final Keys NONE = new Keys(List.of(), List.of(), List.of());

    static Keys read(YamlField keys) {
        keys.withKeys("key", "merchant", "merchant_id", "domain");
        if (keys.optional("merchant").isPresent() && keys.optional("merchant_id").isPresent()) {
            throw keys.at("merchant_id").error("is another name for keys.merchant; allowed: one of them");
        }
        return new Keys(sources(keys.at("key")), sources(keys.optional("merchant_id").orElse(keys.at("merchant"))),
                sources(keys.at("domain")));
    }

    private static List<KeySource> sources(YamlField sources) {
        return sources.list().stream().map(Keys::source).toList();
    }

    private static KeySource source(YamlField source) {
        Set<String> kinds = source.withKeys("header", "query", "gid", "payload").entries().keySet();
        if (kinds.size() != 1) {
            throw source.error(
                    "must name one source per entry; allowed: {header: NAME}, {query: NAME}, {gid: REGEX}, {payload: PATH}, or a list of them");
        }
        String kind = kinds.iterator().next();
        YamlField value = source.at(kind);
        return switch (kind) {
            case "header" -> new KeySource.Header(name(value, "[\\w.-]+", "X-Merchant-Id"));
            case "query" -> new KeySource.Query(name(value, "[^\\s?&=]+", "merchant_id"));
            case "gid" -> gid(value);
            default -> payload(value);
        };
    }

    private static String name(YamlField field, String regex, String example) {
        if (!Fields.plain(field).matches(regex)) {
            throw field.invalid("for example " + example);
        }
        return field.text();
    }

    private static KeySource gid(YamlField source) {
        try {
            Pattern pattern = Pattern.compile(source.text());
            if (pattern.matcher("").groupCount() > 1) {
                throw source.error("has several capturing groups; allowed: one, with (?:...) for the others");
            }
            return new KeySource.Gid(pattern);
        } catch (PatternSyntaxException e) {
            throw source.error("is not a regular expression: " + e.getDescription());
        }
    }

    /** Accepts {@code items.0.shop}, {@code $.items[0].shop} and {@code /items/0/shop}. */
    private static KeySource payload(YamlField source) {
        String text = source.text();
        List<String> path = text.startsWith("/")
                ? Stream.of(text.substring(1).split("/", -1)).map(name -> name.replace("~1", "/").replace("~0", "~"))
                        .toList()
                : List.of(text.replaceAll("\\[(\\d+)]", ".$1").replaceFirst("^\\$?\\.", "").split("\\.", -1));
        if (!path.stream().allMatch(name -> name.matches("[^\\[\\]*]+"))) {
            throw source.invalid("field names and indexes, such as items.0.merchant_id");
        }
        return new KeySource.Payload(path);
    }
}
