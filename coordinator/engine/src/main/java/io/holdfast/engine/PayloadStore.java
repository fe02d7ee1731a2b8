package io.holdfast.engine;

import io.holdfast.api.Operation;
import io.holdfast.core.Branch;
import io.holdfast.core.Outcome.PayloadKind;
import io.holdfast.core.Outcome.StoredPayload;
import io.holdfast.core.Payload;
import io.holdfast.core.Transaction;
import io.holdfast.core.Unfinished;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Payloads of unfinished transactions: in the heap until a snapshot contains them, then in the store. The core agent
 * adds them, the dispatcher reads them, and the store agent removes them from the heap. Thread-safe.
 * <p>
 * A payload is dropped when its transaction finishes: no call needs it any more.
 */
final class PayloadStore {

    private final Store store;
    private final Map<String, List<StoredPayload>> inHeap = new ConcurrentHashMap<>();

    PayloadStore(Store store) {
        this.store = store;
    }

    void keep(StoredPayload body) {
        inHeap.compute(body.gid(), (gid, known) -> {
            List<StoredPayload> kept = known == null ? new ArrayList<>(2) : new ArrayList<>(known);
            kept.add(body);
            return kept;
        });
    }

    /** The payloads in the heap that a snapshot has to store: those of all changed transactions. */
    List<StoredPayload> of(List<Unfinished> changed) {
        List<StoredPayload> bodies = new ArrayList<>();
        for (Unfinished transaction : changed) {
            bodies.addAll(inHeap.getOrDefault(transaction.transaction().gid(), List.of()));
        }
        return bodies;
    }

    /** Removes payloads from the heap that are durable in a snapshot. */
    void parked(List<StoredPayload> bodies) {
        for (StoredPayload body : bodies) {
            inHeap.computeIfPresent(body.gid(), (gid, known) -> {
                List<StoredPayload> left = new ArrayList<>(known);
                left.remove(body);
                return left.isEmpty() ? null : left;
            });
        }
    }

    boolean isEmpty() {
        return inHeap.isEmpty();
    }

    boolean has(String gid) {
        return inHeap.containsKey(gid);
    }

    void drop(String gid) {
        inHeap.remove(gid);
    }

    /**
     * The Try result for a Confirm that has one, else the payload.
     *
     * @throws StorageException if it cannot be read, or is gone because the transaction has finished
     */
    Payload forCall(Transaction transaction, int branchIndex, Operation operation) throws StorageException {
        Branch branch = transaction.branches().get(branchIndex);
        return operation == Operation.CONFIRM && branch.tryResultBytes() >= 0
                ? get(transaction.gid(), branchIndex, PayloadKind.TRY_RESULT, branch.tryResultBytes())
                : get(transaction.gid(), branchIndex, PayloadKind.PAYLOAD, branch.payloadBytes());
    }

    private Payload get(String gid, int branchIndex, PayloadKind kind, int bytes) throws StorageException {
        if (bytes == 0) {
            return Payload.EMPTY;
        }
        Payload found = find(gid, branchIndex, kind);
        if (found == null || found.sizeBytes() != bytes) {
            throw new StorageException(StorageException.Kind.DAMAGED, kind + " of branch " + branchIndex + " of " + gid
                    + (found == null ? " is not there" : " has " + found.sizeBytes() + " bytes instead of " + bytes));
        }
        return found;
    }

    private @Nullable Payload find(String gid, int branchIndex, PayloadKind kind) throws StorageException {
        Payload found = findInHeap(gid, branchIndex, kind);
        return found == null ? store.body(gid, branchIndex, kind) : found;
    }

    private @Nullable Payload findInHeap(String gid, int branchIndex, PayloadKind kind) {
        List<StoredPayload> kept = inHeap.getOrDefault(gid, List.of());
        for (int i = kept.size() - 1; i >= 0; i--) {
            if (kept.get(i).branchIndex() == branchIndex && kept.get(i).kind() == kind) {
                return kept.get(i).payload();
            }
        }
        return null;
    }

    /** Null if there is none, or it is no longer in the heap. */
    @Nullable
    Payload payloadInHeap(String gid, int branchIndex) {
        return findInHeap(gid, branchIndex, PayloadKind.PAYLOAD);
    }

    /** Null if there is none. */
    @Nullable
    Payload payload(String gid, int branchIndex) throws StorageException {
        return find(gid, branchIndex, PayloadKind.PAYLOAD);
    }

    /** Null if there is none. */
    @Nullable
    Payload tryResult(String gid, int branchIndex) throws StorageException {
        return find(gid, branchIndex, PayloadKind.TRY_RESULT);
    }

    /** The payloads of an unfinished transaction by branch index; an empty array where there is none. */
    List<byte[]> payloads(Transaction transaction) throws StorageException {
        List<byte[]> payloads = new ArrayList<>(transaction.branches().size());
        for (int i = 0; i < transaction.branches().size(); i++) {
            payloads.add(get(transaction.gid(), i, PayloadKind.PAYLOAD, transaction.branches().get(i).payloadBytes())
                    .bytes());
        }
        return payloads;
    }
}
