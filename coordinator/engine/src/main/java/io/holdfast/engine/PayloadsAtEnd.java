package io.holdfast.engine;

import io.holdfast.core.Branch;
import io.holdfast.core.Finished;
import io.holdfast.core.Payload;
import io.holdfast.core.Transaction;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Payloads that the archive keeps, because dtm's clients see them in queries after the end too. Only small ones are
 * kept, because a look-up unpacks many transactions at once.
 */
public final class PayloadsAtEnd {

    /** Maximum for all payloads of one transaction. */
    static final int MAX_BYTES = 16 << 10;

    /**
     * Finds a payload; null if it is not there.
     *
     * @param <X> what it may throw
     */
    interface Source<X extends Exception> {
        @Nullable
        Payload find(String gid, int branchIndex) throws X;
    }

    private PayloadsAtEnd() {
    }

    public static boolean areKept(Transaction transaction) {
        if (!transaction.terms().attributes().isOfDtm()) {
            return false;
        }
        long bytes = 0;
        for (Branch branch : transaction.branches()) {
            bytes += branch.payloadBytes();
        }
        return bytes > 0 && bytes <= MAX_BYTES;
    }

    /** Adds the payloads that are to be kept, if the source has them and they are missing. */
    static <X extends Exception> List<Finished> added(List<Finished> finished, Source<X> source) throws X {
        if (finished.stream().noneMatch(one -> areKept(one.transaction()))) {
            return finished;
        }
        List<Finished> all = new ArrayList<>(finished.size());
        for (Finished one : finished) {
            all.add(areKept(one.transaction()) ? one.with(payloads(one, source)) : one);
        }
        return all;
    }

    private static <X extends Exception> List<Payload> payloads(Finished finished, Source<X> source) throws X {
        List<Branch> branches = finished.transaction().branches();
        List<Payload> payloads = new ArrayList<>(branches.size());
        for (int i = 0; i < branches.size(); i++) {
            Payload known = finished.payloads().isEmpty() ? Payload.EMPTY : finished.payloads().get(i);
            Payload found = known.sizeBytes() == branches.get(i).payloadBytes()
                    ? known
                    : source.find(finished.transaction().gid(), i);
            payloads.add(found == null ? Payload.EMPTY : found);
        }
        return payloads;
    }
}
