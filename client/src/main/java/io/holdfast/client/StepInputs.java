package io.holdfast.client;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Detects a replay that passes other values to its steps than the run that has recorded them, as a loop over a set does in another process.
 * Values may differ harmlessly, for example if they are read between steps, so only these cases are refused: a step has the values of another
 * recorded one; a step in a loop, or an undo, has other scalars than when the step ran. Belongs to one run of a workflow.
 */
final class StepInputs {

    private static final int HASH_CHARS = 8;
    private static final int PREFIX_CHARS = 1 + 6 * HASH_CHARS;
    private static final int MAX_LAMBDAS = 12;
    private static final int MAX_ITEMS = 200;

    /** Whether a step had an undo. Its mark begins the stored text; no JSON value begins with one. */
    enum Undoing {
        UNKNOWN('#'), PRESENT('+'), ABSENT('~');

        private final char mark;

        Undoing(char mark) {
            this.mark = mark;
        }

        /** Null for a step that an earlier release has recorded, or that has not finished. */
        static @Nullable Undoing in(String stored) {
            return Stream.of(values()).filter(one -> !stored.isEmpty() && stored.charAt(0) == one.mark).findFirst()
                    .orElse(null);
        }
    }

    /** Hashes of the scalars that a lambda has captured. If their types differ, the code has changed, and the values cannot be compared. */
    private record Scalars(String types, String values) {

        static Scalars of(@Nullable Object lambda) {
            List<Object> captured = scalars(lambda, false, 0).toList();
            return new Scalars(
                    hash(captured.stream().map(value -> value.getClass().getSimpleName()).sorted(), HASH_CHARS),
                    hash(captured.stream().map(StepInputs::text).sorted(), HASH_CHARS));
        }

        static Scalars at(String stored, int index) {
            return new Scalars(stored.substring(index, index + HASH_CHARS),
                    stored.substring(index + HASH_CHARS, index + 2 * HASH_CHARS));
        }

        boolean contradicts(Scalars other) {
            return types.equals(other.types) && !values.equals(other.values);
        }
    }

    /** @param step a hash of what the step has captured, with the fields of its objects */
    record Input(String name, Undoing undoing, String step, Scalars ofStep, Scalars ofUndo) {

        static Input of(String name, Object work, @Nullable Object undo) {
            return new Input(name, undo == null ? Undoing.ABSENT : Undoing.PRESENT,
                    hash(scalars(work, true, 0), 2 * HASH_CHARS), Scalars.of(work), Scalars.of(undo));
        }

        /** The text that is stored for a step. */
        String stored(String json) {
            return undoing.mark + step + ofStep.types() + ofStep.values() + ofUndo.types() + ofUndo.values() + json;
        }

        private static @Nullable Input in(String stored, String name) {
            int scalarsAt = 1 + 2 * HASH_CHARS;
            Undoing undoing = Undoing.in(stored);
            return undoing != null
                    ? new Input(name, undoing, stored.substring(1, scalarsAt), Scalars.at(stored, scalarsAt),
                            Scalars.at(stored, scalarsAt + 2 * HASH_CHARS))
                    : null;
        }

        private String key() {
            return name + "\n" + step;
        }
    }

    /** Of the recorded steps that this run has passed with other values. */
    private final Set<String> displaced = new HashSet<>();

    /** The names of the steps that this run has passed with other scalars. */
    private final Set<String> changed = new HashSet<>();
    private final Set<String> passed = new HashSet<>();

    private final Set<String> confirmedSagas = new HashSet<>();

    static String json(String stored) {
        return StepSagas.json(withoutInput(stored));
    }

    /** The Sagas of a step that no step of this run has seen confirmed. */
    List<String> unconfirmedSagas(String stored) {
        return StepSagas.in(withoutInput(stored)).open().stream().filter(gid -> !confirmedSagas.contains(gid)).toList();
    }

    private static String withoutInput(String stored) {
        return Undoing.in(stored) != null ? stored.substring(PREFIX_CHARS) : stored;
    }

    /** Called before a step runs. */
    void requireNotRecorded(Input input) {
        if (displaced.contains(input.key())) {
            throw refusal("step \"" + input.name() + "\" has already run with these values, at another position");
        }
        requireStableLoop(input);
    }

    void replayed(Input input, String stored) {
        confirmedSagas.addAll(StepSagas.in(withoutInput(stored)).confirmed());
        Input recorded = Input.in(stored, input.name());
        if (recorded != null && recorded.ofStep().contradicts(input.ofStep())) {
            changed.add(input.name());
        }
        requireStableLoop(input);
        passed.add(input.name());
        if (recorded != null && !recorded.step().equals(input.step())) {
            if (!json(stored).isEmpty()) {
                // It would get the result of other values.
                requireNotRecorded(input);
            }
            displaced.add(recorded.key());
        }
    }

    /** In a loop, other values mean that an item has taken the record of another one. */
    private void requireStableLoop(Input input) {
        if (passed.contains(input.name()) && changed.contains(input.name())) {
            throw refusal("the loop around step \"" + input.name() + "\" has other values than when it ran");
        }
    }

    /** Another release has recorded the step, which then did something else than this one would revert. */
    static void requireSameUndoing(Input input, String stored) {
        Undoing recorded = Undoing.in(stored);
        if (recorded != null && recorded != Undoing.UNKNOWN && recorded != input.undoing()) {
            throw new IllegalStateException("step \"" + input.name() + "\" had "
                    + (recorded == Undoing.PRESENT
                            ? "an undo when it ran, and has none"
                            : "no undo when it ran, and has one")
                    + " in this code. It waits for an instance with the former code. Give a changed workflow another branch");
        }
    }

    static void requireSameUndo(Input input, String stored) {
        Input recorded = Input.in(stored, input.name());
        if (recorded != null && recorded.ofUndo().contradicts(input.ofUndo())) {
            throw refusal("the undo of step \"" + input.name() + "\" has other values than when the step ran");
        }
    }

    /**
     * The texts, numbers and constants that a lambda has captured, also in collections, and the ids of other objects.
     *
     * @param entersObjects whether an object counts by its own scalar fields instead
     */
    private static Stream<Object> scalars(@Nullable Object value, boolean entersObjects, int depth) {
        if (value == null || depth == MAX_LAMBDAS) {
            return Stream.empty();
        }
        Class<?> type = value.getClass();
        if (isScalar(value)) {
            return Stream.of(value);
        }
        if (value instanceof Map.Entry<?, ?> entry) {
            return Stream.concat(scalars(entry.getKey(), entersObjects, depth + 1),
                    scalars(entry.getValue(), entersObjects, depth + 1));
        }
        // Concurrent containers are shared state.
        Object items = value instanceof Map<?, ?> map ? map.entrySet() : value;
        if (items instanceof Collection<?> all && type.getPackageName().equals("java.util")) {
            return all.size() > MAX_ITEMS
                    ? Stream.empty()
                    : Stream.of(all.toArray()).flatMap(item -> scalars(item, entersObjects, depth + 1))
                            .sorted(Comparator.comparing(StepInputs::text));
        }
        if (type.isHidden() || type.isAnonymousClass()) {
            return Fingerprint.fields(value).stream().flatMap(captured -> scalars(captured, entersObjects, depth + 1));
        }
        if (Proxies.isProxy(type) || type.getName().startsWith("java.")) {
            return Stream.empty();
        }
        return entersObjects && Fingerprint.isData(type)
                ? Fingerprint.fields(value).stream().<Object>flatMap(Stream::ofNullable).filter(StepInputs::isScalar)
                : Stream.<Object>of(Fingerprint.idOf(value, 0)).filter(id -> !id.equals(""));
    }

    private static boolean isScalar(Object value) {
        return value instanceof String || value instanceof Enum || value instanceof UUID
                || value instanceof Number && value instanceof Comparable;
    }

    private static String text(Object scalar) {
        return scalar instanceof BigDecimal number ? number.stripTrailingZeros().toPlainString() : scalar.toString();
    }

    private static String hash(Stream<?> parts, int chars) {
        byte[] text = parts.map(StepInputs::text).collect(Collectors.joining("\n")).getBytes(StandardCharsets.UTF_8);
        return HexFormat.of().formatHex(BranchScope.sha256().digest(text), 0, chars / 2);
    }

    private static IllegalStateException refusal(String problem) {
        return new IllegalStateException(problem + ". Each run of a workflow has to compute the same values in the same"
                + " order: loop over a list or a sorted collection, and read changing data in a step");
    }
}
