package io.holdfast.examples.demo;

import java.util.ArrayList;
import java.util.List;

/**
 * How a move has ended.
 *
 * @param step          at the end
 * @param switches      how often the share has changed
 * @param slowestMillis from a change to the last order that older rules have decided
 * @param back          how often the guard has gone back
 * @param mismatches    orders that journal and engine see differently
 * @param byOld         orders of the old engine
 * @param byNew         orders of the new one
 * @param oldFaults     orders with which the old engine broke its own promise: each with what is wrong
 */
record MoveResult(String step, int switches, long slowestMillis, int back, long mismatches, long byOld, long byNew,
        List<String> oldFaults) {

    /** What is wrong; empty if nothing is. */
    List<String> failures() {
        List<String> failures = new ArrayList<>();
        if (!step.equals("drain")) {
            failures.add("the migration stopped at " + step + ", expected: drain");
        }
        if (mismatches > 0) {
            failures.add("mismatches=" + mismatches + ", allowed: 0");
        }
        oldFaults.forEach(fault -> failures
                .add("the old engine violated its guarantees in transactions that did not involve Holdfast: "
                        + fault));
        if (byOld == 0 || byNew == 0) {
            failures.add("the old engine processed " + byOld + " orders and the new engine " + byNew
                    + ", expected: at least one each");
        }
        return failures;
    }
}
