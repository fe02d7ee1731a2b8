package io.holdfast.server.api;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Collects notices in order, merging the subjects of each type. */
final class Notices {

    /** The limit of one batch, and the default limit of branches. */
    private static final int MAX_SUBJECTS = 1_000;

    private final Map<Notice.Type, List<String>> subjects = new LinkedHashMap<>();

    void add(Notice.Type type) {
        subjects.putIfAbsent(type, new ArrayList<>());
    }

    void add(Notice.Type type, String subject) {
        subjects.computeIfAbsent(type, absent -> new ArrayList<>()).add(subject);
    }

    void addIf(boolean applies, Notice.Type type) {
        if (applies) {
            add(type);
        }
    }

    List<Notice> toList() {
        return subjects.entrySet().stream().map(entry -> new Notice(entry.getKey(), clip(entry.getValue()))).toList();
    }

    private static List<String> clip(List<String> all) {
        return all.size() <= MAX_SUBJECTS
                ? List.copyOf(all)
                : Stream.concat(all.stream().limit(MAX_SUBJECTS), Stream.of("+" + (all.size() - MAX_SUBJECTS)))
                        .toList();
    }
}
