package io.holdfast.bench.measure;

import java.io.IOException;
import java.nio.file.Path;

/**
 * The conditions of a measurement.
 *
 * @param machine   the machine
 * @param sync      sync time of the disk, just before
 * @param loadStart load of the machine, just before
 * @param loadEnd   load of the machine, just after; includes the benchmark itself
 */
public record Conditions(Machine machine, SyncTime sync, double loadStart, double loadEnd) {

    /** The present conditions; {@link #ended} completes them. */
    public static Conditions begin(Path directory) throws IOException {
        double load = Machine.load();
        return new Conditions(Machine.of(directory), SyncTime.measure(directory), load, load);
    }

    public Conditions ended() {
        return new Conditions(machine, sync, loadStart, Machine.load());
    }
}
