package io.holdfast.check.testing;

import io.holdfast.check.Rule;

/** What developers of participants do wrong. */
public enum Mistake {
    CONFIRM_KEEPS_THE_HOLD(Rule.R1),
    CONFIRM_RELEASES(Rule.R1),
    CONFIRM_ANSWERS_204(Rule.R1),
    CANCEL_DOES_NOTHING(Rule.R2),
    CANCEL_RELEASES_TOO_MUCH(Rule.R2),
    TRY_HOLDS_EACH_TIME(Rule.R3),
    TRY_AFTER_CONFIRM_HOLDS(Rule.R3),
    REPEATED_TRY_IS_REJECTED_WHEN_SOLD_OUT(Rule.R3),
    CONFIRM_SELLS_EACH_TIME(Rule.R4),
    REPEATED_CONFIRM_FAILS(Rule.R4),
    CANCEL_RELEASES_EACH_TIME(Rule.R5),
    REPEATED_CANCEL_FAILS(Rule.R5),
    CANCEL_WITHOUT_TRY_FAILS(Rule.R6),
    CANCEL_WITHOUT_TRY_RELEASES(Rule.R6),
    LATE_TRY_HOLDS(Rule.R7),
    LATE_TRY_HOLDS_AFTER_A_RELEASE(Rule.R7),
    LATE_TRY_SUCCEEDS_WITHOUT_HOLD(Rule.R7),
    TWO_AT_ONCE_BOTH_ACT(Rule.R8),
    REJECTED_TRY_LEAVES_A_HOLD(Rule.R9),
    CANCEL_AFTER_REJECTED_TRY_RELEASES(Rule.R9),
    CANCEL_AFTER_REJECTED_TRY_FAILS(Rule.R9),
    MARK_IS_KEPT_AFTER_THE_ANSWER(Rule.R10),
    CRASH_KEEPS_THE_AMOUNTS_ONLY(Rule.R10),
    MARK_HAS_NO_BRANCH(Rule.R11),
    MARK_HAS_NO_GID(Rule.R11),
    CONFIRM_CLEARS_ALL_HOLDS(Rule.R11),
    CONFIRM_LOSES_A_PIECE(Rule.R12);

    private final Rule rule;

    Mistake(Rule rule) {
        this.rule = rule;
    }

    /** The rule that it breaks. */
    public Rule rule() {
        return rule;
    }
}
