package io.holdfast.examples.fault;

import java.util.Locale;

/** The faults that the demo injects. */
public enum FaultKind {
    /** A participant's operation takes effect, but its answer is lost. */
    LOST_REPLY,
    /** A participant answers 500 and does nothing. */
    ERROR_BEFORE_EFFECT,
    /** A participant answers "ongoing" at first and does nothing yet. */
    ONGOING_FIRST,
    /** A participant's operation takes effect only after its caller has stopped waiting. */
    HANG,
    /** The same call reaches a participant twice at the same moment. */
    DUPLICATE_DELIVERY,
    /** A participant refuses a Saga action for a business reason. */
    BUSINESS_REJECT,
    /** A Try is held back in the network until after its Cancel. */
    LATE_TRY,
    /** The coordinator has carried out a request, but its answer never reaches the client. */
    LOST_COORDINATOR_REPLY;

    private final String wireName = name().toLowerCase(Locale.ROOT).replace('_', '-');

    /** The name in the report, for example {@code lost-reply}. */
    public String wireName() {
        return wireName;
    }
}
