package io.holdfast.admin.notice;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Collects notices in order, merging the subjects of each type. */
public final class Notices {

    /** The limit of one batch, and the default limit of branches. */
    private static final int MAX_SUBJECTS = 1_000;
    private static final int MAX_IN_EXCERPT = 10;

    private final Map<Notice.Type, Set<String>> subjects = new LinkedHashMap<>();

    public void add(Notice.Type type) {
        subjects.putIfAbsent(type, new LinkedHashSet<>());
    }

    public void add(Notice.Type type, String subject) {
        subjects.computeIfAbsent(type, absent -> new LinkedHashSet<>()).add(subject);
    }

    public void addIf(boolean applies, Notice.Type type) {
        if (applies) {
            add(type);
        }
    }

    public List<Notice> toList() {
        return subjects.entrySet().stream()
                .map(entry -> new Notice(entry.getKey(), clip(entry.getValue(), MAX_SUBJECTS))).toList();
    }

    /** The first subjects and the number of the others. */
    public static String excerpt(List<String> all) {
        return String.join(", ", clip(all, MAX_IN_EXCERPT));
    }

    private static List<String> clip(Collection<String> all, int limit) {
        return all.size() <= limit
                ? List.copyOf(all)
                : Stream.concat(all.stream().limit(limit), Stream.of("+" + (all.size() - limit)))
                        .toList();
    }
}
