package io.holdfast.dtm.format;

import io.holdfast.api.State;
import io.holdfast.core.Branch.Progress;
import java.util.Arrays;
import java.util.List;

/** Converts states to dtm's names. */
public final class DtmStatus {

    private DtmStatus() {
    }

    public static String of(State state) {
        return switch (state) {
            case TRYING -> "prepared";
            case RUNNING, CONFIRMING -> "submitted";
            case CANCELLING, COMPENSATING -> "aborting";
            case CONFIRMED -> "succeed";
            case CANCELLED, SETTLED_BY_HAND -> "failed";
        };
    }

    /** The states for a status of dtm; empty if dtm has no such status. */
    public static List<State> states(String status) {
        return Arrays.stream(State.values()).filter(state -> of(state).equals(status)).toList();
    }

    public static String of(Progress progress) {
        return switch (progress) {
            case IDLE, OWED, ABANDONED -> "prepared";
            case DONE -> "succeed";
            case FAILED -> "failed";
        };
    }
}
