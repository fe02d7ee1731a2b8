package io.holdfast.admission.flow;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Predicts the participants that a TCC registers after its begin: those that every observed transaction with the same first participant has
 * used. One counterexample ends a prediction. Thread-safe.
 */
final class LaterParticipants {
    private static final int MIN_OBSERVED = 50;
    private static final int MAX_FIRST_PARTICIPANTS = 1_024;

    private final Map<String, Observed> byFirst = new ConcurrentHashMap<>();

    private record Observed(List<String> always, long transactions) {
        Observed and(Observed other) {
            return new Observed(always.stream().filter(other.always::contains).toList(),
                    transactions + other.transactions);
        }
    }

    /** @param participants of a confirmed transaction, in the order of registration */
    void observe(List<String> participants) {
        if (!participants.isEmpty()
                && (byFirst.size() < MAX_FIRST_PARTICIPANTS || byFirst.containsKey(participants.getFirst()))) {
            byFirst.merge(participants.getFirst(), new Observed(participants, 1), Observed::and);
        }
    }

    /** The participants to expect of a transaction that begins with these. Several indicate a plan, which is complete. */
    List<String> expected(List<String> named) {
        Observed observed = named.size() == 1 ? byFirst.get(named.getFirst()) : null;
        return observed == null || observed.transactions < MIN_OBSERVED ? named : observed.always;
    }

    void clear() {
        byFirst.clear();
    }
}
