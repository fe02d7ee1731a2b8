package io.holdfast.client.internal.link;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A client's connection to its coordinator. Every request is idempotent by its ids. Thread-safe; the methods block.
 * <p>
 * They throw {@link RefusedException} if the coordinator says no, and {@link NoAnswerException} if it does not answer: the request may have
 * been carried out then.
 */
public interface Link extends AutoCloseable {

    /** How long a caller waits for an answer if it sets no time. */
    Duration ANSWER_LIMIT = Duration.ofSeconds(10);

    /** The coordinator's timeout of a participant call, unless the transaction sets one. */
    Duration DEFAULT_CALL_TIMEOUT = Duration.ofSeconds(3);

    /** The longest wait or delay that the coordinator accepts. */
    Duration MAX_DELAY = Duration.ofDays(36_600);

    /** The coordinator limits {@link #callTry} to this. */
    Duration MAX_RELAY_TIMEOUT = Duration.ofSeconds(40);

    /** The closest wait or delay that the coordinator accepts. */
    static Duration delayOf(Duration wanted) {
        if (wanted.isNegative()) {
            return Duration.ZERO;
        }
        // Rounds up to milliseconds.
        return wanted.compareTo(MAX_DELAY) > 0 ? MAX_DELAY : Duration.ofMillis(wanted.plusNanos(999_999).toMillis());
    }

    /** A gid that was never used before. */
    String newGid();

    /** Begins a transaction. A Saga runs at once. */
    TransactionStatus begin(NewTransaction transaction);

    /** Registers branches of an undecided TCC, and records Trys. */
    TransactionStatus register(String gid, Registration registration);

    /**
     * Records durably where a branch runs, before its Try or action does. Only the parts of the {@link io.holdfast.api.internal.BranchAddress} that
     * are missing are added, so the first call wins. They apply to all operations of the branch.
     *
     * @return the address that is now recorded, which may differ from {@code address}
     * @throws RefusedException with the code {@code WRONG_STATE} and the status of the transaction once it is decided or compensating, or
     *                          the action has completed; with {@code UNSUPPORTED} while a node of the coordinator runs an older release
     */
    String bind(String gid, String branchId, String address);

    /** Confirms or cancels. A confirm may have become a cancel: the status tells. */
    TransactionStatus decide(String gid, Choice choice);

    /**
     * Records the Try results and transfers the decision of a TCC to the caller's database transaction. From then on, {@link #decide},
     * {@link #register} and {@link #bind} are refused with {@code MODE_CONFLICT}.
     *
     * @return prepared or, for a repetition, possibly confirmed. Unchanged also if this link has resent the request after a lost response
     * @throws RefusedException with {@code WRONG_STATE} and the status if it is decided or prepared by another owner, or if a confirm would
     *                          become a cancel: it then stays undecided. With {@code UNSUPPORTED} if the coordinator is too old
     */
    TransactionStatus prepare(String gid, Preparation preparation);

    /**
     * Decides a prepared TCC. Does not use the Try results and call paths of the choice.
     *
     * @throws RefusedException with {@code MODE_CONFLICT} and the status unless it is a TCC that was prepared
     */
    TransactionStatus resolve(String gid, Choice choice);

    /**
     * Stores a signal, unless it is known.
     *
     * @throws RefusedException with {@code TOO_LATE} if the workflow will not receive it
     */
    void signal(NewSignal signal);

    /**
     * Begins the wait of a workflow, or reports how it has ended.
     *
     * @throws RefusedException with {@code WRONG_STATE} if the action no longer runs, or has reached a later wait
     */
    WaitStatus awaitSignal(WorkflowWait wait);

    /** Tells the coordinator of those signals that a running workflow has recorded, and that it does not know as received. */
    void restoreSignals(String gid, List<ReceivedSignal> recorded);

    /** Stores the return value of a running workflow, as JSON. */
    void reportResult(String gid, String branchId, String result);

    /** The stored result of a Saga, as JSON; empty for none. */
    String result(String gid);

    /** The value of a label of a transaction; null if it has none of this name. */
    @Nullable
    String label(String gid, String name);

    /** Whether a transaction has a branch with this id. */
    boolean hasBranch(String gid, String branchId);

    /** When a transaction began and was decided. */
    Timeline timeline(String gid);

    /** The present time, for comparisons with a {@link Timeline}. */
    default long wallMillis() {
        return System.currentTimeMillis();
    }

    /** The present state. */
    TransactionStatus find(String gid);

    /** Looks up many transactions with few messages. It may omit any of them, which {@link #find} then has to look up. */
    default Map<String, Lifecycle> findAll(Collection<String> gids) {
        return Map.of();
    }

    /** Waits until a condition is met, or for at most {@code atMost}. Returns the state then. */
    TransactionStatus await(String gid, Until until, Duration atMost);

    /** What a caller waits for. */
    enum Until {
        /** The decision is taken. */
        DECIDED,
        /** No call is owed any more. */
        FINISHED
    }

    /** Calls the Try of a branch that this process does not do. The branch must be registered, and the transaction undecided. */
    Answer callTry(BranchRequest request);

    /** Whether a token that the coordinator accepts has signed the content of a context header. False if it has no tokens, or is too old. */
    default boolean verifyContext(String content, String signature) {
        return false;
    }

    /** The tenant and the keys of this client's token. */
    default Identity identity() {
        return Identity.UNRESTRICTED;
    }

    /** Lets time pass, in the time of the coordinator. */
    void pause(Duration duration) throws InterruptedException;

    /** Adds a branch that this process does. */
    void offer(Participant participant);

    /** Sets the source of diagnostics, before {@link #takeCalls}. Only a remote coordinator requests them. */
    default void expose(Introspection introspection) {
    }

    /** Takes the calls to everything that was offered. Called again after more was offered. */
    default void takeCalls() {
    }

    /** Takes no more calls, and waits for those that run. */
    default void leave() {
    }

    /** How the nodes of the coordinator answer now. Asks each of them, and waits for three seconds at most. Empty if it runs in this process. */
    default List<NodeStatus> nodes() {
        return List.of();
    }

    /** What stands around each delivery. */
    default Deliveries deliveries() {
        return Deliveries.UNDISTURBED;
    }

    /** Leaves, and closes every connection. Safe to call twice. */
    @Override
    void close();

    /** Whether the coordinator continues when this process ends. */
    default boolean isRemote() {
        return false;
    }
}
