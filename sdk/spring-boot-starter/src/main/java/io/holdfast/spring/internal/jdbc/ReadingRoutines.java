package io.holdfast.spring.internal.jdbc;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Collects the stored routines whose definitions leave no doubt that they only read. For one thread. */
final class ReadingRoutines {
    private static final Pattern CALL = Pattern.compile(
            "(?i)\\s*+\\{?\\s*+(?:\\?\\s*+=\\s*+)?call\\s++(?:[\\w`\"]++\\.)?[`\"]?(\\w++)[`\"]?\\s*+(?:\\([^;()]*+\\))?[\\s;}]*+");
    private static final Pattern MAY_HAVE_EFFECT = Pattern.compile(
            "(?i)\\b(?:(?:insert|replace|truncate)\\b(?!\\s*+\\()|(?:update|delete|merge|create|drop|alter|rename"
                    + "|refresh|grant|revoke|copy|load|outfile|dumpfile|execute|commit|rollback|start\\s++transaction|lock|call|notify|pg_notify|global|set\\s++password|dblink\\w*+)\\b|(?<=;|begin)\\s*+do\\b)");

    private final Map<String, Set<String>> words = new HashMap<>();
    private final Set<String> doubtful = new HashSet<>();

    /** In lower case, if the statement is one call without nested calls. */
    static Optional<String> calledBy(String sql) {
        return Optional.of(CALL.matcher(sql)).filter(Matcher::matches)
                .map(call -> call.group(1).toLowerCase(Locale.ROOT));
    }

    /** @param isLegible whether the code is the whole definition, in a language of SQL */
    void add(String name, String code, boolean isLegible) {
        words.computeIfAbsent(name, overloaded -> new HashSet<>()).addAll(SqlText.words(code));
        if (!isLegible || MAY_HAVE_EFFECT.matcher(code).find()) {
            doubtful.add(name);
        }
    }

    Set<String> names(Set<String> writing) {
        Set<String> direct = words.keySet().stream().filter(name -> doubtful.contains(name) || writing.contains(name))
                .collect(Collectors.toSet());
        Set<String> reading = new HashSet<>(words.keySet());
        reading.removeAll(WritingFunctions.withCallers(direct, words));
        return reading;
    }
}
