package io.holdfast.check;

import java.util.List;

/** A rule that is broken, with the calls that show it. */
public record Finding(Rule rule, List<Line> lines) {

    public Finding {
        lines = List.copyOf(lines);
    }

    /**
     * One step.
     *
     * @param call     what was done
     * @param reply    what the participant answered; may be empty
     * @param amounts  as they were after it
     * @param expected what has to be different; empty if nothing has
     */
    public record Line(String call, String reply, Amounts amounts, String expected) {}
}
