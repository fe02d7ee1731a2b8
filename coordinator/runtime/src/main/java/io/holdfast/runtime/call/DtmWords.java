package io.holdfast.runtime.call;

import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.core.Attributes;

/** What dtm's clients and participants call transactions and their calls.  */
public final class DtmWords {

    private static final String WORKFLOW = "workflow";
    private static final String RUN = Attributes.WORKFLOW + "/";

    private DtmWords() {
    }

    /** The wire of a call that runs a workflow: its participant reads the name where other calls have their operation. */
    public static String workflow(String name) {
        return RUN + name;
    }

    /** The type of a transaction of this mode, begun over this wire. */
    public static String transType(Mode mode, String wire) {
        if (wire.startsWith(RUN)) {
            return WORKFLOW;
        }
        return switch (mode) {
            case TCC -> switch (wire) {
                case Attributes.MESSAGE -> "msg";
                case Attributes.XA -> "xa";
                case Attributes.WORKFLOW -> WORKFLOW;
                default -> "tcc";
            };
            case SAGA -> "saga";
        };
    }

    /** Whether a call is a POST even without a body. dtm's other calls are a GET then. */
    public static boolean isAlwaysPost(String wire) {
        return wire.equals(Attributes.XA) || wire.startsWith(RUN);
    }

    /** A message has actions, and asks whether it is to be sent. The branches of XA commit or roll back. */
    public static String operation(String wire, Operation operation) {
        if (wire.startsWith(RUN)) {
            return wire.substring(RUN.length());
        }
        return switch (wire) {
            case Attributes.MESSAGE -> operation == Operation.TRY ? "msg" : Operation.ACTION.wireName();
            case Attributes.XA -> operation == Operation.CONFIRM ? "commit" : "rollback";
            default -> operation.wireName();
        };
    }
}
