package io.holdfast.move.settings;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/** The sources of the routing keys. In each list, the first source that yields a value wins. */
public record Keys(List<KeySource> key, List<KeySource> merchant, List<KeySource> domain) {

    /** No source is configured. */
    public static final Keys NONE = new Keys(List.of(), List.of(), List.of());

    static Keys read(Section file) {
        Section keys = file.section("keys", Section.ordered("key", "merchant", "merchant_id", "domain"));
        if (keys.keys().containsAll(List.of("merchant", "merchant_id"))) {
            throw keys.wrong("merchant_id", "is another name for keys.merchant; allowed: one of them");
        }
        return new Keys(sources(keys, "key"),
                sources(keys, keys.keys().contains("merchant_id") ? "merchant_id" : "merchant"),
                sources(keys, "domain"));
    }

    private static List<KeySource> sources(Section keys, String name) {
        List<KeySource> sources = new ArrayList<>();
        for (Section source : keys.sections(name, Section.ordered("header", "query", "gid", "payload"))) {
            if (source.keys().size() != 1) {
                throw keys.wrong(name,
                        "must name one source per entry; allowed: {header: NAME}, {query: NAME}, {gid: REGEX}, {payload: PATH}, or a list of them");
            }
            sources.add(switch (source.keys().iterator().next()) {
                case "header" -> new KeySource.Header(source.matching("header", "[\\w.-]+", "X-Merchant-Id"));
                case "query" -> new KeySource.Query(source.matching("query", "[^\\s?&=]+", "merchant_id"));
                case "gid" -> gid(source);
                default -> payload(source);
            });
        }
        return List.copyOf(sources);
    }

    private static KeySource gid(Section source) {
        try {
            Pattern pattern = Pattern.compile(source.required("gid", "'^(m_[0-9]+)-'"));
            if (pattern.matcher("").groupCount() > 1) {
                throw source.wrong("gid", "has several capturing groups; allowed: one, with (?:...) for the others");
            }
            return new KeySource.Gid(pattern);
        } catch (PatternSyntaxException e) {
            throw source.wrong("gid", "is not a regular expression: " + e.getDescription());
        }
    }

    /** Accepts {@code items.0.shop}, {@code $.items[0].shop} and {@code /items/0/shop}. */
    private static KeySource payload(Section source) {
        String text = source.required("payload", "order.merchant_id");
        List<String> path = text.startsWith("/")
                ? Stream.of(text.substring(1).split("/", -1)).map(name -> name.replace("~1", "/").replace("~0", "~"))
                        .toList()
                : List.of(text.replaceAll("\\[(\\d+)]", ".$1").replaceFirst("^\\$?\\.", "").split("\\.", -1));
        if (!path.stream().allMatch(name -> name.matches("[^\\[\\]*]+"))) {
            throw source.wrong("payload",
                    "is \"" + text + "\"; allowed: field names and indexes, such as items.0.merchant_id");
        }
        return new KeySource.Payload(path);
    }
}
