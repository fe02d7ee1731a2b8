package io.holdfast.simulator.disk;

/** The process or the machine died during a disk operation. That disk must not be used any more. */
public final class SimulatedCrash extends RuntimeException {

    private static final long serialVersionUID = 1L;

    SimulatedCrash(String message) {
        super(message);
    }
}
