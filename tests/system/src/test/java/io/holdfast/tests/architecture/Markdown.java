package io.holdfast.tests.architecture;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/** Extracts prose, links and anchors from a page of the manual. */
record Markdown(String source) {

    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern CODE_SPAN = Pattern.compile("`[^`]*`");
    private static final Pattern LINK_TARGET = Pattern.compile("]\\(([^)\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#{1,6} +(.+)$");

    /** Returns the text without code and link targets, on one line. */
    String prose() {
        return LINK_TARGET.matcher(withoutCode()).replaceAll("]").replaceAll("\\s+", " ");
    }

    List<String> relativeLinks() {
        return LINK_TARGET.matcher(withoutCode()).results().map(link -> link.group(1))
                .filter(target -> !target.matches("[a-z]+:.*")).toList();
    }

    /** Returns the anchors that GitHub generates for the headings. */
    List<String> anchors() {
        Map<String, Integer> occurrences = new HashMap<>();
        return HEADING.matcher(withoutCodeBlocks()).results().map(heading -> {
            String anchor = LINK_TARGET.matcher(heading.group(1)).replaceAll("").strip().toLowerCase(Locale.ROOT)
                    .replaceAll("[^\\p{L}\\p{N}_ -]", "").replace(' ', '-');
            int earlier = occurrences.merge(anchor, 1, Integer::sum) - 1;
            return earlier == 0 ? anchor : anchor + "-" + earlier;
        }).toList();
    }

    private String withoutCode() {
        return CODE_SPAN.matcher(withoutCodeBlocks()).replaceAll("_");
    }

    private String withoutCodeBlocks() {
        return CODE_BLOCK.matcher(source).replaceAll("");
    }
}
