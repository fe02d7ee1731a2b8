package io.holdfast.core;

import io.holdfast.core.lock.Row;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** SHA-256 over the state, field by field, transactions in the order of the UTF-8 bytes of their gids. */
final class StateHash {

    private final MessageDigest digest;
    private final ByteBuffer number = ByteBuffer.allocate(Long.BYTES);

    private StateHash(MessageDigest digest) {
        this.digest = digest;
    }

    static String of(Core core, TransactionTable ledger, List<StoredValue> values) {
        try {
            StateHash hash = new StateHash(MessageDigest.getInstance("SHA-256"));
            hash.core(core, ledger);
            values.forEach(hash::value);
            return HexFormat.of().formatHex(hash.digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    private void core(Core core, TransactionTable ledger) {
        put(core.sequence());
        put(core.nowMillis());
        put(core.bootNumber());
        put(core.activeVersion());
        put(ledger.createdOrdinals());
        put(ledger.finishedOrdinals());
        put(core.unfinished());
        put(core.finishedKept());
        put(core.liveBytes());
        put(core.evictedThrough());
        Limits limits = core.limits();
        put(limits.maxUnfinished());
        put(limits.maxLiveBytes());
        put(limits.maxBranches());
        put(limits.maxFinished());
        List<String> gids = ledger.gids();
        gids.sort(Utf8Order::compare);
        for (String gid : gids) {
            Live live = Objects.requireNonNull(ledger.live(gid));
            live(live);
            // Under earlier rules the kind follows from the other fields, and earlier releases must compute the same hash.
            if (core.activeVersion() >= KindTerms.SINCE_VERSION) {
                kind(live.now);
            }
            if (live.now.isRestored()) {
                put(live.now.hold());
            }
            if (!live.now.workflow().isEmpty()) {
                workflow(live.now.workflow());
            }
        }
    }

    private void value(StoredValue value) {
        put(value.namespace());
        put(value.key());
        put(value.value());
        put(value.version());
        put(value.createdWallMillis());
        put(value.updatedWallMillis());
    }

    private void live(Live live) {
        put(live.ordinal);
        put(live.finishedOrdinal);
        put(live.finishedSequence);
        transaction(live.now);
    }

    private void transaction(Transaction transaction) {
        terms(transaction.terms());
        put(transaction.state());
        put(transaction.reason());
        put(transaction.updatedWallMillis());
        put(transaction.decidedWallMillis());
        put(transaction.finishedWallMillis());
        put(transaction.progressAtMillis());
        put(transaction.failedAttempts());
        put(transaction.paused());
        put(transaction.attention());
        put(transaction.heartbeatAtMillis());
        put(transaction.branches().size());
        transaction.branches().forEach(this::branch);
        put(transaction.audit().size());
        for (Transaction.Audit line : transaction.audit()) {
            put(line.wallMillis());
            put(line.action());
            put(line.actor());
            put(line.reason());
            put(line.stateBefore());
        }
    }

    private void terms(TransactionSpec terms) {
        put(terms.gid());
        put(terms.mode());
        put(terms.createdSequence());
        put(terms.createdWallMillis());
        put(terms.deadlineMillis());
        put(terms.deadlineAtMillis());
        CallPolicy policy = terms.policy();
        put(policy.requestTimeoutMillis());
        put(policy.retryBaseMillis());
        put(policy.retryCapMillis());
        put(policy.ongoingMillis());
        put(policy.retryLimit());
        put(terms.order().endsWithListener() ? 3 : terms.order().reversed() ? 2 : terms.order().concurrent() ? 1 : 0);
        put(terms.order().predecessors().size());
        for (List<Integer> predecessors : terms.order().predecessors()) {
            put(predecessors.size());
            predecessors.forEach(this::put);
        }
        Attributes attributes = terms.attributes();
        put(attributes.wire());
        put(attributes.traceparent());
        put(attributes.businessKey());
        put(attributes.customData());
        put(attributes.waitResult() ? 1 : 0);
        put(attributes.headers().size());
        for (Attributes.Header header : attributes.headers()) {
            put(header.name());
            put(header.value());
        }
        put(attributes.labels().size());
        for (Attributes.Label label : attributes.labels()) {
            put(label.name());
            put(label.value());
        }
    }

    private void kind(Transaction transaction) {
        KindTerms terms = transaction.terms().kindTerms();
        put(terms.kind());
        if (terms instanceof KindTerms.Owned owned) {
            put(owned.callback().url());
            put(owned.callback().afterMillis());
            if (!owned.callback().owner().isEmpty()) {
                put(owned.callback().owner());
            }
        }
        if (terms instanceof KindTerms.Message message) {
            put(message.delayMillis());
            put(message.fingerprint());
            put(message.dueWallMillis());
        } else if (terms instanceof KindTerms.Delayed delayed) {
            put(delayed.delayMillis());
        } else if (terms instanceof KindTerms.Workflow workflow) {
            put(workflow.result());
            put(workflow.resumed() ? 1 : 0);
        } else if (terms instanceof KindTerms.StateMachine machine) {
            put(machine.direction());
            put(machine.timeoutMillis());
        } else if (terms instanceof KindTerms.Managed managed) {
            put(managed.isSequential() ? 1 : 0);
            put(managed.hasExpired() ? 1 : 0);
            resource(managed.incident());
            put(managed.usesReserve() ? 1 : 0);
            put(managed.waiting().size());
            managed.waiting().forEach(this::lockRequest);
        }
        for (Branch branch : transaction.branches()) {
            WorkflowStep step = branch.step();
            if (step != null) {
                put(step.name());
                put(step.succeeded() ? 1 : 0);
            }
        }
    }

    private void branch(Branch branch) {
        put(branch.branchId());
        put(branch.forwardUrl());
        put(branch.backwardUrl());
        put(branch.payloadBytes());
        put(branch.payloadCrc32c());
        put(branch.tryResultBytes());
        put(branch.forward());
        put(branch.backward());
        put(branch.alreadyDone() ? 1 : 0);
        put(branch.lastError());
        put(branch.forwardDoneWallMillis());
        put(branch.backwardDoneWallMillis());
        summary("forward", branch.forwardSummary());
        summary("backward", branch.backwardSummary());
        resource(branch.resource());
    }

    private void workflow(WorkflowState workflow) {
        put(workflow.signals().size());
        for (Signal signal : workflow.signals()) {
            put(signal.name());
            put(signal.id());
            put(signal.payload().crc32c());
            put(signal.sentWallMillis());
            put(signal.isReceived() ? 1 : 0);
        }
        put(workflow.waits().size());
        for (Wait wait : workflow.waits()) {
            put(wait.branchIndex());
            put(wait.step());
            put(wait.name());
            put(wait.untilMillis());
            put(wait.untilWallMillis());
            put(wait.status());
            put(wait.signalId());
        }
        put(workflow.expiredNames().size());
        workflow.expiredNames().forEach(this::put);
        put(workflow.result());
    }

    private void lockRequest(LockRequest request) {
        put(request.ticket());
        put(request.untilMillis());
        put(request.branch().branchId());
        put(request.branch().forwardUrl());
        put(request.branch().backwardUrl());
        put(request.branch().payload().crc32c());
        resource(request.resource());
    }

    private void resource(@Nullable Resource resource) {
        if (resource == null) {
            return;
        }
        put(resource.type());
        put(resource.id());
        put(resource.client().application());
        put(resource.client().node());
        put(resource.client().host());
        put(resource.client().port());
        put(resource.hasFailed() ? 1 : 0);
        put(resource.locks().aliases().size());
        resource.locks().names().forEach(this::put);
        put(resource.locks().rows().size());
        for (Row row : resource.locks().rows()) {
            put(row.table());
            put(row.key());
        }
    }

    /** An absent summary adds nothing, so earlier releases compute the same hash under their rules. */
    private void summary(String side, @Nullable CallSummary summary) {
        if (summary != null) {
            put(side);
            put(summary.attempts());
            put(summary.firstStartWallMillis());
            put(summary.lastTookMillis());
        }
    }

    private void put(long value) {
        number.clear();
        number.putLong(value).flip();
        digest.update(number);
    }

    private void put(Enum<?> value) {
        put(value.name());
    }

    private void put(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        put(bytes.length);
        digest.update(bytes);
    }
}
