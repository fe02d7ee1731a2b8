package io.holdfast.move.gate;

import io.holdfast.migration.settings.Step;
import io.holdfast.move.data.Evidence.Copies;
import io.holdfast.move.data.Instance;
import io.holdfast.move.data.Side;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the gates judge.
 *
 * @param step            null after the way back
 * @param sinceStep       requests since the step began, on the side that counts
 * @param freshMismatches rows that wait for a person, of requests that are or were on the new side
 * @param mismatches      all rows that wait for a person
 * @param adopted         requests that came without the library within the window
 * @param instances       processes with requests since the last change of the rules
 * @param revision        of the rules
 */
public record GateInputs(@Nullable Step step, Side old, Side fresh, long sinceStep, long freshMismatches,
        long mismatches,
        long adopted, Copies copies, List<Instance> instances, long revision) {}
