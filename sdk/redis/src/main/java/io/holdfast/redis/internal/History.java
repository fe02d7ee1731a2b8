package io.holdfast.redis.internal;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The changes that a state of an account includes: a version vector. It tells which of two states is newer, and what to add if neither is.
 *
 * @param floor   writers that started at or before this time count as included, and are no longer listed
 * @param writers ordered by start; the last one is the current one
 */
record History(long floor, List<Writer> writers) {

    /** Of an account that was just created. */
    static final History EMPTY = new History(0, List.of());
    /** Of an account in a log of an earlier version, which has unlisted changes of unknown age. */
    static final History LEGACY = new History(1, List.of());
    private static final int MAX_WRITERS = 16;

    /**
     * One period in which one process owned the account.
     *
     * @param start   epoch milliseconds, later than that of every writer it knew
     * @param session {@link ChangeLog#session}
     * @param count   the number of its changes
     * @param delta   what they have added to the sum of free and held since the last load
     */
    record Writer(long start, String session, long count, long delta) {
        String id() {
            return start + "-" + session;
        }
    }

    static History parse(String text) {
        String[] parts = text.split(",", -1);
        return new History(Long.parseLong(parts[0]), Stream.of(parts).skip(1).map(part -> part.split("/", -1))
                .map(fields -> new Writer(Long.parseLong(fields[0]), fields[1], Long.parseLong(fields[2]),
                        Long.parseLong(fields[3])))
                .toList());
    }

    String format() {
        return floor + writers.stream()
                .map(writer -> "," + writer.start + "/" + writer.session + "/" + writer.count + "/" + writer.delta)
                .collect(Collectors.joining());
    }

    @Nullable
    Writer current() {
        return writers.isEmpty() ? null : writers.get(writers.size() - 1);
    }

    /** A history that includes this one and lists nothing, for a state whose changes were not recorded. */
    History folded() {
        return new History(nextStart(), List.of());
    }

    private long nextStart() {
        Writer current = current();
        return Math.max(System.currentTimeMillis(), Math.max(floor, current == null ? 0 : current.start) + 1);
    }

    History withWriter(String session) {
        List<Writer> all = new ArrayList<>(writers);
        all.add(new Writer(nextStart(), session, 0, 0));
        int dropped = Math.max(0, all.size() - MAX_WRITERS);
        return new History(dropped == 0 ? floor : Math.max(floor, all.get(dropped - 1).start),
                List.copyOf(all.subList(dropped, all.size())));
    }

    /** Adds changes of the current writer. */
    History advanced(long count, long delta) {
        Writer current = Objects.requireNonNull(current());
        List<Writer> all = new ArrayList<>(writers);
        all.set(all.size() - 1,
                new Writer(current.start, current.session, current.count + count, current.delta + delta));
        return new History(floor, all);
    }

    /** After a load, earlier changes no longer affect the amount. */
    History withoutDeltas() {
        return new History(floor,
                writers.stream().map(writer -> new Writer(writer.start, writer.session, writer.count, 0)).toList());
    }

    long delta() {
        return writers.stream().mapToLong(Writer::delta).sum();
    }

    /** Whether this history has every writer of the other one, with all of its changes. */
    boolean includes(History other) {
        return floor >= other.floor && other.writers.stream().allMatch(this::includes);
    }

    /** The same, ignoring writers that have changed nothing. */
    boolean includesChangesOf(History other) {
        return floor >= other.floor && other.writers.stream().allMatch(writer -> writer.count == 0 || includes(writer));
    }

    private boolean includes(Writer other) {
        return other.start <= floor || writers.stream().anyMatch(
                writer -> writer.start == other.start && writer.session.equals(other.session)
                        && writer.count >= other.count);
    }

    /** Adds what only the other history has. */
    History union(History other) {
        Map<String, Writer> all = new HashMap<>();
        writers.forEach(writer -> all.put(writer.id(), writer));
        other.writers.stream().filter(writer -> !includes(writer)).forEach(writer -> all.put(writer.id(), writer));
        return new History(Math.max(floor, other.floor), all.values().stream()
                .sorted(Comparator.comparingLong(Writer::start).thenComparing(Writer::session)).toList());
    }
}
