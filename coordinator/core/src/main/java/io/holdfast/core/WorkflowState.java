package io.holdfast.core;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the coordinator knows of the workflows in a Saga. Their steps are in the databases of their services. Immutable.
 *
 * @param signals      in the order in which they are received
 * @param waits        at most one for each branch
 * @param expiredNames the signals whose last wait has timed out
 * @param result       the return value as JSON; empty for none
 */
public record WorkflowState(List<Signal> signals, List<Wait> waits, List<String> expiredNames, String result) {

    /** The first rules version with signals, waits, results, listeners and delayed Sagas. */
    public static final int SINCE_VERSION = 10;

    public static final WorkflowState NONE = new WorkflowState(List.of(), List.of(), List.of(), "");

    public WorkflowState {
        signals = List.copyOf(signals);
        waits = List.copyOf(waits);
        expiredNames = List.copyOf(expiredNames);
    }

    public boolean isEmpty() {
        return signals.isEmpty() && waits.isEmpty() && expiredNames.isEmpty() && result.isEmpty();
    }

    public @Nullable Signal signal(String name, String id) {
        return signals.stream().filter(signal -> signal.is(name, id)).findFirst().orElse(null);
    }

    /** The oldest signal of this name that no wait has taken. */
    @Nullable
    Signal nextSignal(String name) {
        return signals.stream().filter(signal -> !signal.isReceived() && signal.name().equals(name)).findFirst()
                .orElse(null);
    }

    public @Nullable Wait waitOf(int branchIndex) {
        for (int i = 0; i < waits.size(); i++) {
            if (waits.get(i).branchIndex() == branchIndex) {
                return waits.get(i);
            }
        }
        return null;
    }

    boolean isSuspended(int branchIndex) {
        Wait wait = waitOf(branchIndex);
        return wait != null && wait.status() == Wait.Status.SUSPENDED;
    }

    long payloadBytes() {
        return signals.stream().mapToLong(signal -> signal.payload().sizeBytes()).sum();
    }

    long estimatedBytes() {
        if (isEmpty()) {
            return 0;
        }
        return 64 + payloadBytes() + result.length()
                + signals.stream().mapToLong(signal -> 128 + signal.name().length() + signal.id().length()).sum()
                + waits.stream().mapToLong(wait -> 64 + wait.name().length()).sum()
                + expiredNames.stream().mapToLong(name -> 48 + name.length()).sum();
    }

    /** Replaces the signal with this name and id in its place. */
    WorkflowState with(Signal changed) {
        return new WorkflowState(
                signals.stream().map(signal -> signal.is(changed.name(), changed.id()) ? changed : signal).toList(),
                waits, expiredNames, result);
    }

    /** Adds a signal after all others, or moves it there. */
    WorkflowState withLast(Signal last) {
        return new WorkflowState(
                Stream.concat(signals.stream().filter(signal -> !signal.is(last.name(), last.id())), Stream.of(last))
                        .toList(),
                waits, expiredNames, result);
    }

    /** Adds or replaces the wait of a branch. */
    WorkflowState with(Wait changed) {
        List<Wait> all = new ArrayList<>(waits);
        all.removeIf(wait -> wait.branchIndex() == changed.branchIndex());
        all.add(changed);
        return new WorkflowState(signals, all, expiredNames, result);
    }

    WorkflowState withExpired(String name, boolean isExpired) {
        List<String> names = new ArrayList<>(expiredNames);
        names.remove(name);
        if (isExpired) {
            names.add(name);
        }
        return new WorkflowState(signals, waits, names, result);
    }

    WorkflowState withResult(String json) {
        return new WorkflowState(signals, waits, expiredNames, json);
    }

    /** Keeps the ids, so that a repeated signal gets the same answer after the end. */
    WorkflowState withoutPayloads() {
        return signals.isEmpty()
                ? this
                : new WorkflowState(signals.stream().map(Signal::withoutPayload).toList(), waits, expiredNames, result);
    }

    /** For callers that may not see business data. */
    public WorkflowState redacted() {
        return isEmpty() ? this : withoutPayloads().withResult("");
    }
}
