package io.holdfast.core;

import java.util.List;

/**
 * A finished transaction as the archive holds it. Both positions follow from the log alone, so every replay computes
 * the same ones.
 *
 * @param ordinal          position in the order of creation
 * @param finishedOrdinal  position in the order of finishing, from 0
 * @param finishedSequence the entry it finished in
 * @param payloads         by branch index if queries show them after the end; else empty
 */
public record Finished(Transaction transaction, long ordinal, long finishedOrdinal, long finishedSequence,
        List<Payload> payloads) {

    public Finished {
        payloads = List.copyOf(payloads);
    }

    /** Without payloads, as the core knows it. */
    public Finished(Transaction transaction, long ordinal, long finishedOrdinal, long finishedSequence) {
        this(transaction, ordinal, finishedOrdinal, finishedSequence, List.of());
    }

    public Finished with(List<Payload> kept) {
        return new Finished(transaction, ordinal, finishedOrdinal, finishedSequence, kept);
    }
}
