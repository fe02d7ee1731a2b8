package io.holdfast.client.internal.workflow;

import io.holdfast.client.internal.caller.CapturedValues;
import java.lang.reflect.Field;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Detects a replay that passes other values to its steps than the run that has recorded them, as a loop over a set does in another process.
 * Values may differ harmlessly, for example if they are read between steps, so only these cases are refused: a step has the values of another
 * recorded one; a step in a loop, or an undo, has other scalars than when the step ran; a new step has an id or number that an earlier one
 * did not have when it ran. Belongs to one run of a workflow.
 */
public final class StepInputs {

    private static final int HASH_CHARS = 8;
    private static final int PREFIX_CHARS = 1 + 6 * HASH_CHARS;

    private static final Pattern NUMBER = Pattern.compile("\\d+");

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

        static Scalars of(List<Object> captured) {
            return new Scalars(
                    CapturedValues.hash(captured.stream().map(value -> value.getClass().getSimpleName()).sorted(),
                            HASH_CHARS),
                    CapturedValues.hash(captured.stream().map(CapturedValues::text).sorted(), HASH_CHARS));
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
    record Input(String name, Undoing undoing, String step, Scalars ofStep, Scalars ofUndo, StepIds ids) {

        static Input of(String name, Object work, @Nullable Object undo, Predicate<Field> isReadByUndo) {
            List<Object> withFields = CapturedValues.withDataFields(work);
            List<Object> variables = CapturedValues.withIds(work, field -> false);
            return new Input(name, undo == null ? Undoing.ABSENT : Undoing.PRESENT,
                    CapturedValues.hash(withFields.stream(), 2 * HASH_CHARS),
                    Scalars.of(variables),
                    Scalars.of(CapturedValues.withIds(undo, isReadByUndo)), StepIds.among(withFields, variables));
        }

        /** The text that is stored for a step. */
        String stored(String json) {
            return undoing.mark + step + ofStep.types() + ofStep.values() + ofUndo.types() + ofUndo.values()
                    + ids.stored() + json;
        }

        private static @Nullable Input in(String stored, String name) {
            int scalarsAt = 1 + 2 * HASH_CHARS;
            Undoing undoing = Undoing.in(stored);
            return undoing != null
                    ? new Input(name, undoing, stored.substring(1, scalarsAt), Scalars.at(stored, scalarsAt),
                            Scalars.at(stored, scalarsAt + 2 * HASH_CHARS), StepIds.in(stored.substring(PREFIX_CHARS)))
                    : null;
        }

        /** The same for the steps of a loop that numbers them. */
        private String loop() {
            return NUMBER.matcher(name).replaceAll("0");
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

    /** The hashes of the ids that this run has passed to recorded steps in place of others. */
    private final Set<String> unstableIds = new HashSet<>();

    private boolean hasRunAStep;
    /** The name of the last step so far, if this run has passed it with other scalars. */
    private @Nullable String lastChanged;

    private final Set<String> confirmedSagas = new HashSet<>();

    private final Set<String> sagasWithoutUndo = new HashSet<>();

    /** Whether a step without an undo has started this Saga, so that only the undo of a later step can revert it. */
    boolean isWithoutUndo(@Nullable String gid) {
        return sagasWithoutUndo.contains(gid);
    }

    static String json(String stored) {
        return StepSagas.json(withoutInput(stored));
    }

    static RecordedReads reads(String stored) {
        return StepSagas.in(withoutInput(stored)).reads();
    }

    /** Earlier releases stored a null result in the same way, and without a mark. */
    static boolean hadNoResult(String stored) {
        return Undoing.in(stored) != null && json(stored).isEmpty();
    }

    /** The Sagas and messages of a step that no step of this run has seen confirmed. */
    StepSagas unconfirmedSagas(String stored) {
        return StepSagas.in(withoutInput(stored)).without(confirmedSagas);
    }

    private static String withoutInput(String stored) {
        return Undoing.in(stored) != null ? StepIds.after(stored.substring(PREFIX_CHARS)) : stored;
    }

    /** Called before a step runs. */
    void requireConsistent(Input input) {
        hasRunAStep = true;
        if (input.ids().hashes().stream().anyMatch(unstableIds::contains)) {
            throw refusal(
                    "step \"" + input.name() + "\" shares an id or number with an earlier step, which ran with a"
                            + " different value");
        }
        requireNotRecorded(input);
    }

    private void requireNotRecorded(Input input) {
        if (displaced.contains(input.key())) {
            throw refusal("step \"" + input.name() + "\" has already run with these values, at another position");
        }
        requireStableLoop(input);
    }

    void replayed(Input input, String stored) {
        confirmedSagas.addAll(StepSagas.in(withoutInput(stored)).confirmed());
        if (input.undoing() == Undoing.ABSENT) {
            StepSagas started = StepSagas.in(withoutInput(stored));
            sagasWithoutUndo.addAll(started.open());
            sagasWithoutUndo.addAll(started.messages());
        }
        Input recorded = Input.in(stored, input.name());
        if (recorded != null && recorded.ofStep().contradicts(input.ofStep())) {
            changed.add(input.loop());
        }
        if (recorded != null) {
            unstableIds.addAll(input.ids().replacing(recorded.ids()));
        }
        lastChanged = recorded != null && recorded.ofStep().contradicts(input.ofStep()) ? input.name() : null;
        requireStableLoop(input);
        passed.add(input.loop());
        if (recorded != null && !recorded.step().equals(input.step())) {
            if (!json(stored).isEmpty()) {
                // It would get the result of other values.
                requireNotRecorded(input);
            }
            displaced.add(recorded.key());
        }
    }

    /** A loop over the items that are still open has one left, which has taken the record of a finished one. */
    void requireLastStepDone() {
        if (lastChanged != null && !hasRunAStep) {
            throw refusal("the last step, \"" + lastChanged + "\", has different values than in the recorded run");
        }
    }

    /** In a loop, other values mean that an item has taken the record of another one. */
    private void requireStableLoop(Input input) {
        if (passed.contains(input.loop()) && changed.contains(input.loop())) {
            throw refusal("the loop around step \"" + input.name() + "\" has different values than in the"
                    + " recorded run");
        }
    }

    /** Another release has recorded the step, which then did something else than this one would revert. */
    static void requireSameUndoing(Input input, String stored) {
        Undoing recorded = Undoing.in(stored);
        if (recorded != null && recorded != Undoing.UNKNOWN && recorded != input.undoing()) {
            throw new IllegalStateException("step \"" + input.name() + "\" had "
                    + (recorded == Undoing.PRESENT
                            ? "an undo when it ran, but has none"
                            : "no undo when it ran, but has one")
                    + " in this version. The workflow waits for an instance with the previous version. Use a new"
                    + " branch name for a changed workflow");
        }
    }

    static void requireSameUndo(Input input, String stored) {
        Input recorded = Input.in(stored, input.name());
        if (recorded != null && recorded.ofUndo().contradicts(input.ofUndo())) {
            throw refusal("the undo of step \"" + input.name() + "\" has different values than in the recorded"
                    + " run");
        }
    }

    private static IllegalStateException refusal(String problem) {
        return new IllegalStateException(problem + ". Each run of a workflow has to compute the same values in the same"
                + " order: loop over a list or a sorted collection, and generate ids and load changing data in the step or undo that uses them");
    }
}
