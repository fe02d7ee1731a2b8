package io.holdfast.client;

/**
 * The gid of a transaction that a branch starts. It is the same in each delivery of an operation, and differs between operations.
 *
 * @param prefix    identifies the branch or the step
 * @param role      the operation, or {@code undo}
 * @param isForward whether a Try, an action or a step starts the transaction
 * @param position  counts the transactions of one delivery, from 1
 */
record DerivedGid(String prefix, String role, boolean isForward, int position) {

    static final String ADVICE = "A transaction without a gid is identified by its position in the operation. Name each one with"
            + " gid(...), or begin the same ones in the same order in every attempt";

    /** The form for forward operations. Earlier versions used it for all operations. */
    String unqualified() {
        return prefix + position;
    }

    String qualified() {
        return prefix + role + "-" + position;
    }

    /** Whether a Confirm, Cancel, Compensate or undo has derived this gid. */
    static boolean isFromPhaseTwo(String gid) {
        return gid.matches("(.*:)?b-.*-(confirm|cancel|compensate|undo)-\\d.*");
    }
}
