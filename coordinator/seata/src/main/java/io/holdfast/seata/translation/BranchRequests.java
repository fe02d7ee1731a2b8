package io.holdfast.seata.translation;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.State;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Command;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.Resource;
import io.holdfast.core.ResourceType;
import io.holdfast.core.Transaction;
import io.holdfast.core.lock.Row;
import io.holdfast.core.lock.RowLocks;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.operations.Bounds;
import io.holdfast.seata.codec.BranchStatus;
import io.holdfast.seata.codec.BranchType;
import io.holdfast.seata.codec.ExceptionCode;
import io.holdfast.seata.codec.MessageType;
import io.holdfast.seata.codec.Messages;
import io.holdfast.seata.codec.Request;
import io.holdfast.seata.codec.ResourceIds;
import io.holdfast.seata.session.Client;
import io.holdfast.seata.session.Invocation;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Translates the requests of resource managers. Thread-safe. */
final class BranchRequests {

    private static final Logger LOG = LoggerFactory.getLogger(BranchRequests.class);
    private static final int MAX_REASON_BYTES = 1_000;
    /** The core ends a wait. This bounds it while the core has no leader. */
    private static final long WAIT_MARGIN_MILLIS = 5_000;
    /** The real id may contain a password. Since the ids differ, the core also refuses a repetition of the request. */
    private static final String REFUSED_RESOURCE = "(refused)";

    private final TranslationOptions options;
    private final Incident.Recorder incidents;
    private final ContextReview contexts;
    private final Supplier<String> otherCoordinator;
    private final Map<Reply.LockConflict.Cause, Counter> conflicts = new EnumMap<>(Reply.LockConflict.Cause.class);
    private final ModeAdmission modes;
    private final XaAdmission admission;
    private final ConsistencyReview consistency;
    private final RegistrationReview registrations;
    private final Counter waits;

    /** @param otherCoordinator the address of a coordinator that may lock the same rows; empty for none */
    BranchRequests(TranslationOptions options, Incident.Recorder incidents, Supplier<String> otherCoordinator,
            MeterRegistry registry) {
        this.options = options;
        this.incidents = incidents;
        this.contexts = new ContextReview(options, incidents);
        this.modes = new ModeAdmission(options, incidents);
        this.admission = new XaAdmission(options);
        this.consistency = new ConsistencyReview(incidents);
        this.registrations = new RegistrationReview(options, incidents);
        this.otherCoordinator = otherCoordinator;
        for (Reply.LockConflict.Cause cause : Reply.LockConflict.Cause.values()) {
            conflicts.put(cause, Counter.builder("holdfast.seata.lock.conflicts")
                    .description("AT branches refused because of a row lock")
                    .tag("cause", cause.name().toLowerCase(Locale.ROOT)).register(registry));
        }
        waits = Counter.builder("holdfast.seata.lock.waits").description("AT branches that waited for a row lock")
                .register(registry);
    }

    CompletableFuture<byte[]> register(Coordinator coordinator, Invocation invocation, Request.OfResource request) {
        ResourceType type = switch (request.branchType()) {
            case AT -> ResourceType.AT;
            case TCC -> ResourceType.TCC;
            case XA -> ResourceType.XA;
            case SAGA_ANNOTATION -> ResourceType.SAGA;
            case SAGA -> throw new IllegalStateException("a state is not a branch");
        };
        return modes.admit(invocation, request.branchType())
                .thenCompose(admitted -> enlist(coordinator, invocation, request, type))
                .exceptionallyCompose(failure -> Failures.isRefusal(failure)
                        ? forbidCommit(coordinator, invocation, request.xid(), type)
                                .thenCompose(recorded -> CompletableFuture.failedFuture(failure))
                        : CompletableFuture.failedFuture(failure));
    }

    /** The agent has refused work, or has seen it fail. A transaction that has already committed lacks that work. */
    CompletableFuture<byte[]> veto(Coordinator coordinator, Invocation invocation, Request.BranchReport veto) {
        LOG.atWarn().addKeyValue("gid", veto.xid()).addKeyValue("application", invocation.client().application())
                .addKeyValue("reason", reasonOf(veto).replaceAll("\\p{Cntrl}", " "))
                .log("the agent has vetoed a transaction");
        return forbidCommit(coordinator, invocation, veto.xid(), ResourceType.AT).thenCompose(reply -> {
            Transaction transaction = GlobalRequests.ownTransaction(reply);
            // With another status, it comes from phase 2, where a rollback can lose work too.
            return veto.status() != BranchStatus.PHASE_ONE_FAILED
                    || transaction != null && Statuses.isCommitted(transaction)
                            ? recordVeto(incidents, invocation, veto).thenApply(recorded -> Messages.branchReported())
                            : CompletableFuture.completedFuture(Messages.branchReported());
        });
    }

    static CompletableFuture<?> recordVeto(Incident.Recorder incidents, Invocation invocation,
            Request.BranchReport veto) {
        return incidents.record(Incident.REFUSED_BRANCH, veto.xid(), "refused", invocation.origin(),
                Payload.of(reasonOf(veto).getBytes(StandardCharsets.UTF_8)));
    }

    private static String reasonOf(Request.BranchReport veto) {
        return new String(veto.data(), 0, Math.min(veto.data().length, MAX_REASON_BYTES), StandardCharsets.UTF_8);
    }

    /** An application does not expect this refusal, and may commit without noticing it. */
    private CompletableFuture<Reply> forbidCommit(Coordinator coordinator, Invocation invocation, String xid,
            ResourceType type) {
        return Failures.submit(coordinator,
                new Command.Enlist(xid, new BranchSpec(Long.toString(invocation.newId()), "", "", Payload.EMPTY),
                        new Resource(type, REFUSED_RESOURCE, invocation.origin(), RowLocks.NONE, true), 0))
                .thenCompose(reply -> canStillSucceed(reply) || isWithinSubMachine(reply, xid)
                        ? incidents.record(Incident.REFUSED_BRANCH, xid, "refused", invocation.origin(), Payload.EMPTY)
                                .thenApply(recorded -> reply)
                        : CompletableFuture.completedFuture(reply));
    }

    /** A state machine decides in its client, and a full transaction cannot store the refusal. */
    private static boolean canStillSucceed(Reply toRefusedBranch) {
        Transaction transaction = GlobalRequests.ownTransaction(toRefusedBranch);
        if (transaction == null) {
            return toRefusedBranch instanceof Reply.Refused refused && refused.code() == ErrorCode.OVERLOADED;
        }
        return transaction.state() == State.TRYING && RegistrationReview.canCommit(transaction);
    }

    private static boolean isWithinSubMachine(Reply reply, String xid) {
        return reply instanceof Reply.Refused refused && refused.code() == ErrorCode.NOT_FOUND
                && GlobalRequests.isSubMachineId(xid);
    }

    /** Seata's server accepts such a branch. */
    private static boolean isUnexpected(Reply reply) {
        return reply instanceof Reply.Refused refused
                && (refused.code() == ErrorCode.INVALID || refused.code() == ErrorCode.TOO_LARGE
                        || refused.code() == ErrorCode.OVERLOADED);
    }

    private CompletableFuture<byte[]> enlist(Coordinator coordinator, Invocation invocation, Request.OfResource request,
            ResourceType type) {
        boolean isAt = type == ResourceType.AT;
        if (isAt && invocation.client().isJava() && LockKeys.namesFenceRow(request.lockKey(), request.xid())) {
            throw new IllegalArgumentException(
                    "an AT rollback would delete this fence row and skip its Cancel. Do not run a Try under @GlobalLock");
        }
        if (isAt && invocation.client().hasDuplicateDataSource() && !options.accepts(Risk.DUPLICATE_DATA_SOURCES)) {
            throw new IllegalArgumentException("two data sources of this process have one URL. See the server's risk "
                    + Risk.DUPLICATE_DATA_SOURCES.key());
        }
        if (isAt && invocation.client().isJava() && invocation.client().version() < Client.VERSION_1_7) {
            refuseLegacyUrl(request.resourceId(), "jdbc:postgresql:", "on PostgreSQL", Risk.LEGACY_POSTGRES);
            refuseLegacyUrl(request.resourceId(), "jdbc:mariadb:", "with MariaDB's driver", Risk.LEGACY_MARIADB);
        }
        if (isAt && !options.accepts(Risk.AMBIGUOUS_KEYS) && LockKeys.hasAmbiguousKeys(request.lockKey())) {
            throw new IllegalArgumentException("two rows of a statement have the same lock key. See the server's risk "
                    + Risk.AMBIGUOUS_KEYS.key());
        }
        String id = storedId(invocation, request);
        Resource resource = new Resource(type, id, invocation.origin(), isAt ? locks(id, request) : RowLocks.NONE,
                false);
        String address = Addresses.of(type, invocation.client().application(), id);
        // Only the agent reads the data of an AT branch in phase 2.
        BranchSpec branch = new BranchSpec(Long.toString(invocation.newId()), type == ResourceType.SAGA ? "" : address,
                address, isAt && !invocation.client().hasAgent() ? Payload.EMPTY : payload(request.data()));
        ConflictPolicy policy = new ConflictPolicy(invocation, request, options);
        int waitMillis = isAt ? policy.waitMillis() : 0;
        CompletableFuture<?> consistent = CompletionReview.isAction(resource)
                && !options.accepts(Risk.SHARED_ACTION_NAMES)
                        ? consistency.ofAction(resource.client(), id, request.data())
                        : reviewKeys(invocation, request, resource.locks());
        return consistent.thenCompose(reviewed -> contexts.review(resource, request.data()))
                .thenCompose(reviewed -> admission.enlist(coordinator, invocation.client(),
                        new Command.Enlist(request.xid(), branch, resource, waitMillis)))
                .thenCompose(reply -> isUnexpected(reply) || isWithinSubMachine(reply, request.xid())
                        ? forbidCommit(coordinator, invocation, request.xid(), type).thenApply(recorded -> reply)
                        : review(reply, invocation, resource))
                .thenCompose(reply -> reply instanceof Reply.Done done
                        ? afterWait(coordinator, invocation, policy, done.transaction())
                        : CompletableFuture.completedFuture(refusal(policy, request, reply)));
    }

    private void refuseLegacyUrl(String url, String prefix, String usage, Risk risk) {
        if (url.startsWith(prefix) && !options.accepts(risk)) {
            throw new IllegalArgumentException(
                    "AT " + usage + " needs a client 1.7 or later. See the server's risk " + risk.key());
        }
    }

    private CompletableFuture<Reply> review(Reply reply, Invocation invocation, Resource added) {
        Transaction transaction = reply instanceof Reply.LockConflict ? null : GlobalRequests.ownTransaction(reply);
        return transaction == null
                ? CompletableFuture.completedFuture(reply)
                : registrations.review(transaction, invocation.newId(), added).thenApply(reviewed -> reply);
    }

    private CompletableFuture<?> reviewKeys(Invocation invocation, Request.OfResource request, RowLocks locks) {
        return locks.rows().isEmpty() || options.accepts(Risk.KEY_COLUMNS)
                ? CompletableFuture.completedFuture(locks)
                : consistency.ofKeys(invocation.origin(), locks.displayName(), request.lockKey());
    }

    static Payload payload(byte[] data) {
        return Bounds.payload("applicationData", data, Bounds.MAX_PAYLOAD_BYTES);
    }

    /** @throws IllegalArgumentException if a Go client names no database, because its rows would be locked under another name */
    private static String storedId(Invocation invocation, Request.OfResource request) {
        String id = ResourceIds.withoutCredentials(request.resourceId());
        boolean isDatabase = request.branchType() == BranchType.AT || request.branchType() == BranchType.XA;
        if (isDatabase && !invocation.client().isJava() && ResourceIds.mayExposePassword(id)) {
            throw new IllegalArgumentException(
                    "the resource id is not of the form user:password@tcp(host:port)/database."
                            + " seata-go cuts it at the first '?', so use a password without one");
        }
        return id;
    }

    /** @throws IllegalArgumentException if the rows cannot be locked safely */
    private RowLocks locks(String storedId, Request.OfResource request) {
        String other = otherCoordinator.get();
        if (!other.isEmpty()) {
            throw new IllegalArgumentException(
                    "AT is suspended, because its locks are not shared with the coordinator at " + other);
        }
        List<Row> rows = LockKeys.parse(request.lockKey(), options.acceptedRisks());
        return options.aliases().locks(storedId,
                RowSpellings.withCommonNames(rows, !ResourceIds.isMysql(storedId), options.acceptedRisks()),
                options.accepts(Risk.UNLISTED_ALIASES));
    }

    private CompletableFuture<byte[]> afterWait(Coordinator coordinator, Invocation invocation, ConflictPolicy policy,
            Transaction accepted) {
        // Checking this first would cost every AT branch a query. The unused branch ends with its state machine.
        if (accepted.isPrepared() && !options.accepts(Risk.AT_IN_STATE_MACHINES)) {
            throw new IllegalArgumentException("a state machine never rolls back an AT branch. See the server's risk "
                    + Risk.AT_IN_STATE_MACHINES.key());
        }
        String branchId = Long.toString(invocation.newId());
        if (accepted.lockRequest(branchId) != null) {
            waits.increment();
        }
        return Awaiting.until(coordinator, accepted, now -> now.lockRequest(branchId) == null,
                policy.waitMillis() + WAIT_MARGIN_MILLIS).thenApply(now -> {
                    if (now.state() != State.TRYING) {
                        return notActive(now);
                    }
                    if (now.branch(branchId) != null) {
                        return Messages.branchRegistered(invocation.newId());
                    }
                    count(Reply.LockConflict.Cause.BUSY);
                    return policy.refusal(Reply.LockConflict.Cause.BUSY,
                            "the wait for a row lock has ended; see holdfast locks");
                });
    }

    private void count(Reply.LockConflict.Cause cause) {
        Objects.requireNonNull(conflicts.get(cause)).increment();
    }

    private byte[] refusal(ConflictPolicy policy, Request.OfResource request, Reply reply) {
        if (reply instanceof Reply.LockConflict conflict) {
            count(conflict.cause());
            return policy.refusal(conflict.cause(),
                    "a row is locked by " + conflict.blocker() + switch (conflict.cause()) {
                        case BUSY -> "";
                        case ROLLBACK -> ", which is rolling back";
                        case DEADLOCK -> ", which waits for this transaction";
                    });
        }
        Reply.Refused refused = (Reply.Refused) reply;
        Transaction transaction = GlobalRequests.ownTransaction(reply);
        if (refused.code() == ErrorCode.NOT_FOUND || refused.code() == ErrorCode.MODE_CONFLICT) {
            return unknownTransaction(request.type());
        }
        if (refused.code() == ErrorCode.WRONG_STATE && transaction != null) {
            return notActive(transaction);
        }
        return Messages.failure(request.type(),
                refused.code() == ErrorCode.TOO_LARGE ? ExceptionCode.TOO_LARGE : ExceptionCode.REGISTER_FAILED,
                refused.message());
    }

    private static byte[] notActive(Transaction transaction) {
        return Messages.failure(MessageType.BRANCH_REGISTER, ExceptionCode.NOT_ACTIVE,
                "the transaction is no longer active: " + Statuses.of(transaction));
    }

    static byte[] unknownTransaction(MessageType type) {
        return Messages.failure(type, ExceptionCode.UNKNOWN_TRANSACTION,
                "this coordinator does not know the transaction");
    }

    /** The client holds the database lock of the rows, so what it has read is valid once their holder has committed. */
    CompletableFuture<byte[]> queryLocks(Coordinator coordinator, Invocation invocation, Request.OfResource request) {
        RowLocks rows = locks(storedId(invocation, request), request);
        ConflictPolicy policy = new ConflictPolicy(invocation, request, options);
        return modes.admit(invocation, BranchType.AT).thenCompose(admitted -> reviewKeys(invocation, request, rows))
                .thenCompose(reviewed -> coordinator.lockHolders(request.xid(), rows)).thenCompose(holders -> {
                    if (holders.isEmpty() || policy.waitMillis() == 0) {
                        return CompletableFuture.completedFuture(holders);
                    }
                    return CompletableFuture
                            .allOf(holders.stream().map(holder -> decisionOf(coordinator, holder.gid(), policy))
                                    .toArray(CompletableFuture<?>[]::new))
                            .thenCompose(decided -> coordinator.lockHolders(request.xid(), rows));
                }).thenCompose(holders -> holders.isEmpty()
                        ? CompletableFuture.completedFuture(Messages.lockable(true))
                        : registrations.reviewRefusedQuery(request.xid(), invocation.origin())
                                .thenApply(reviewed -> policy.refusal(Reply.LockConflict.Cause.BUSY,
                                        "a row is locked by " + holders.getFirst().gid())));
    }

    private static CompletableFuture<?> decisionOf(Coordinator coordinator, String gid, ConflictPolicy policy) {
        return coordinator.peek(gid).thenCompose(holder -> holder == null
                ? CompletableFuture.<Transaction>completedFuture(null)
                : Awaiting.until(coordinator, holder, now -> now.state() != State.TRYING, policy.waitMillis()));
    }
}
