package io.holdfast.check;

import java.util.List;

/** A violated rule and the calls that reproduce the violation. */
public record Finding(Rule rule, List<Line> lines) {

    public Finding {
        lines = List.copyOf(lines);
    }

    /**
     * One step.
     *
     * @param call     a description of the call
     * @param reply    the response; may be empty
     * @param amounts  the amounts after the call
     * @param expected the expected response or amounts; empty if the step was correct
     */
    public record Line(String call, String reply, Amounts amounts, String expected) {}
}
