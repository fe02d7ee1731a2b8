package io.holdfast.simulator;

/** Kinds of faults. */
public enum Fault {
    /** A message is lost. */
    LOSS(20),
    /** A message arrives more than once. */
    DUPLICATE(20),
    /** A message takes seconds. */
    DELAY(25),
    /** A message arrives long after its sender has given it up. */
    LATE(30),
    /** Some processes cannot reach some others, in one or both directions, for a while. */
    PARTITION(3),
    /** A participant refuses the connection, so it does not see the call. */
    REFUSED_CONNECTION(25),
    /** A participant answers "ask again later". */
    ONGOING(20),
    /** A participant answers with an error, and does nothing. */
    ERROR(20),
    /** A participant does its work, and the connection breaks before the answer. */
    LOST_REPLY(15),
    /** A participant refuses a call of phase 2, which is not allowed. */
    REFUSED_PHASE_2(20),
    /** A participant cannot be reached for a long time. */
    OUTAGE(3),
    /** The power fails within a disk operation: unsynced writes are lost or torn. */
    CRASH(2),
    /** A process is killed between two steps. */
    KILL(4),
    /** A process is suspended for a while. */
    PAUSE(4),
    /** A write or sync fails. */
    WRITE_ERROR(8),
    /** The disk is full. */
    DISK_FULL(8),
    /** A bit of a log file has changed. */
    BIT_FLIP(3),
    /** A node returns with an empty disk. */
    LOST_DISK(6),
    /** Another node takes the lead without a fault. */
    LEADER_CHANGE(4),
    /** The last proposal of a deposed leader is lost. */
    LOST_PROPOSAL(2),
    /** The wall clock of a node jumps. */
    CLOCK_JUMP(8),
    /** The clock of a node runs too fast or too slow. */
    CLOCK_DRIFT(2),
    /** The active version of the rules is activated again. */
    ACTIVATION(10),
    /** Many transactions begin at the same moment. */
    BURST(6),
    /** An application dies during its transaction. */
    CLIENT_DIES(25),
    /** An operator pauses, resumes, retries or settles a transaction. */
    OPERATOR(2),
    /** A worker process is killed. */
    WORKER_KILL(6),
    /** A worker process is told to stop, and leaves. */
    WORKER_STOP(10),
    /** A worker process is suspended for a while. */
    WORKER_PAUSE(4),
    /** A worker and some others cannot reach each other, in one or both directions, for a while. */
    WORKER_PARTITION(4),
    /** A connection between a worker and a node breaks. */
    STREAM_BREAK(3),
    /** A message on such a connection is delayed for seconds, and so are all later ones. */
    STREAM_DELAY(100),
    /** The disk of a node stalls for seconds to minutes; the process and its network continue. */
    DISK_STALL(5),
    /** The address of a node leads to a node of another group, or to another node of its own, for a while. */
    WRONG_ADDRESS(5),
    /** A write outside any global transaction changes a locked row. */
    FOREIGN_WRITE(8);

    /** At the usual rate, the fault happens at one of this number of chances. */
    final int oneIn;

    Fault(int oneIn) {
        this.oneIn = oneIn;
    }
}
