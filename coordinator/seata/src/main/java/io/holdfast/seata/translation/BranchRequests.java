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
import io.holdfast.core.lock.RowLocks;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.operations.Bounds;
import io.holdfast.seata.codec.BranchType;
import io.holdfast.seata.codec.ExceptionCode;
import io.holdfast.seata.codec.MessageType;
import io.holdfast.seata.codec.Messages;
import io.holdfast.seata.codec.Request;
import io.holdfast.seata.codec.ResourceIds;
import io.holdfast.seata.session.Invocation;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Translates the requests of resource managers. Thread-safe. */
final class BranchRequests {

    /** The core ends a wait. This bounds it while the core has no leader. */
    private static final long WAIT_MARGIN_MILLIS = 5_000;

    private final TranslationOptions options;
    private final Supplier<String> otherCoordinator;
    private final Map<Reply.LockConflict.Cause, Counter> conflicts = new EnumMap<>(Reply.LockConflict.Cause.class);
    private final Counter waits;

    /** @param otherCoordinator the address of a coordinator that may lock the same rows; empty for none */
    BranchRequests(TranslationOptions options, Supplier<String> otherCoordinator,
            MeterRegistry registry) {
        this.options = options;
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
        return switch (request.branchType()) {
            case AT -> enlistWithLocks(coordinator, invocation, request);
            case TCC -> enlist(coordinator, invocation, request, ResourceType.TCC);
            case XA -> enlist(coordinator, invocation, request, ResourceType.XA);
            case SAGA_ANNOTATION -> enlist(coordinator, invocation, request, ResourceType.SAGA);
            case SAGA -> MachineRequests.registerState(coordinator, invocation, request.xid());
        };
    }

    private static CompletableFuture<byte[]> enlist(Coordinator coordinator, Invocation invocation,
            Request.OfResource request, ResourceType type) {
        Resource resource = new Resource(type, storedId(invocation, request), invocation.origin(), RowLocks.NONE,
                false);
        return Failures.submit(coordinator, command(invocation, request, resource, 0))
                .thenApply(reply -> reply.ofTransaction() instanceof Reply.Refused refused && !isState(refused, type)
                        ? refusal(refused)
                        : Messages.branchRegistered(invocation.newId()));
    }

    /** As on Seata, an action within a state machine gets no phase 2. An XA branch would never commit there, so it stays refused. */
    private static boolean isState(Reply.Refused refused, ResourceType type) {
        Transaction transaction = GlobalRequests.ownTransaction(refused);
        return type != ResourceType.XA && transaction != null && transaction.isPrepared();
    }

    private CompletableFuture<byte[]> enlistWithLocks(Coordinator coordinator, Invocation invocation,
            Request.OfResource request) {
        String id = storedId(invocation, request);
        Resource resource = new Resource(ResourceType.AT, id, invocation.origin(), locks(id, request), false);
        ConflictPolicy policy = new ConflictPolicy(invocation, request, resource.locks(), options.lockWaitMillis());
        return Failures.submit(coordinator, command(invocation, request, resource, policy.waitMillis()))
                .thenCompose(reply -> {
                    if (reply instanceof Reply.LockConflict conflict) {
                        return CompletableFuture.completedFuture(refusal(policy, conflict));
                    }
                    return switch (reply.ofTransaction()) {
                        case Reply.Done done -> afterWait(coordinator, invocation, policy, done.transaction());
                        case Reply.Refused refused -> CompletableFuture.completedFuture(refusal(refused));
                    };
                });
    }

    /** Only an action reads its data in phase 2. */
    private static Command command(Invocation invocation, Request.OfResource request, Resource resource,
            int waitMillis) {
        ResourceType type = resource.type();
        String address = Addresses.of(type, invocation.client().application(), resource.id());
        return new Command.Enlist(request.xid(),
                new BranchSpec(Long.toString(invocation.newId()), type == ResourceType.SAGA ? "" : address, address,
                        resource.canBlock() ? Payload.EMPTY : payload(request.data())),
                resource, waitMillis);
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
        return options.aliases().locks(storedId,
                LockKeys.parse(request.lockKey(), ResourceIds.defaultSchema(storedId)));
    }

    private CompletableFuture<byte[]> afterWait(Coordinator coordinator, Invocation invocation, ConflictPolicy policy,
            Transaction accepted) {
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

    private byte[] refusal(ConflictPolicy policy, Reply.LockConflict conflict) {
        count(conflict.cause());
        return policy.refusal(conflict.cause(), "a row is locked by " + conflict.blocker() + switch (conflict.cause()) {
            case BUSY -> "";
            case ROLLBACK -> ", which is rolling back";
            case DEADLOCK -> ", which waits for this transaction";
        });
    }

    private static byte[] refusal(Reply.Refused refused) {
        Transaction transaction = GlobalRequests.ownTransaction(refused);
        if (refused.code() == ErrorCode.NOT_FOUND || refused.code() == ErrorCode.MODE_CONFLICT) {
            return unknownTransaction(MessageType.BRANCH_REGISTER);
        }
        if (refused.code() == ErrorCode.WRONG_STATE && transaction != null) {
            return notActive(transaction);
        }
        return Messages.failure(MessageType.BRANCH_REGISTER,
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
        ConflictPolicy policy = new ConflictPolicy(invocation, request, rows, options.lockWaitMillis());
        return coordinator.lockHolders(request.xid(), rows).thenCompose(holders -> {
            if (holders.isEmpty() || policy.waitMillis() == 0) {
                return CompletableFuture.completedFuture(holders);
            }
            return CompletableFuture
                    .allOf(holders.stream().map(holder -> decisionOf(coordinator, holder.gid(), policy))
                            .toArray(CompletableFuture<?>[]::new))
                    .thenCompose(decided -> coordinator.lockHolders(request.xid(), rows));
        }).thenApply(holders -> holders.isEmpty()
                ? Messages.lockable(true)
                : policy.refusal(Reply.LockConflict.Cause.BUSY, "a row is locked by " + holders.getFirst().gid()));
    }

    private static CompletableFuture<?> decisionOf(Coordinator coordinator, String gid, ConflictPolicy policy) {
        return coordinator.peek(gid).thenCompose(holder -> holder == null
                ? CompletableFuture.<Transaction>completedFuture(null)
                : Awaiting.until(coordinator, holder, now -> now.state() != State.TRYING, policy.waitMillis()));
    }
}
