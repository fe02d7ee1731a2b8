package io.holdfast.simulator;

/** Results of the calls that were given to workers in one run. */
final class WorkerCounts {

    long given;
    long handedBack;
    long givenUp;
}
