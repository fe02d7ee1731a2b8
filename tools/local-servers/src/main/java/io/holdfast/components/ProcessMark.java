package io.holdfast.components;

import java.time.Instant;
import java.util.Optional;

/**
 * Identifies a process permanently: process ids alone are reused.
 *
 * @param pid         the process id
 * @param startMillis its start time in milliseconds since the epoch; 0 if the system does not provide it
 */
record ProcessMark(long pid, long startMillis) {
    static ProcessMark of(ProcessHandle handle) {
        return new ProcessMark(handle.pid(), startMillis(handle));
    }

    /** Reads what {@link #toString()} wrote. */
    static Optional<ProcessMark> parse(String line) {
        String[] parts = line.trim().split(" ", -1);
        try {
            return parts.length == 2
                    ? Optional.of(new ProcessMark(Long.parseLong(parts[0]), Long.parseLong(parts[1])))
                    : Optional.empty();
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** The process, if it is still running. */
    Optional<ProcessHandle> alive() {
        return ProcessHandle.of(pid).filter(ProcessHandle::isAlive)
                .filter(handle -> startMillis(handle) == startMillis);
    }

    @Override
    public String toString() {
        return pid + " " + startMillis;
    }

    private static long startMillis(ProcessHandle handle) {
        return handle.info().startInstant().map(Instant::toEpochMilli).orElse(0L);
    }
}
