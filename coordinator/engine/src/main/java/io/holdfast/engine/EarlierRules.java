package io.holdfast.engine;

import io.holdfast.api.ErrorCode;
import io.holdfast.core.Attributes;
import io.holdfast.core.Command;
import io.holdfast.core.KindCheck;
import io.holdfast.core.KindTerms;
import io.holdfast.core.LegacyKinds;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.core.WorkflowSteps;
import io.holdfast.engine.codec.LegacyDelay;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Submits commands during a rolling upgrade, while the cluster applies earlier rules. If they do not enforce kinds, it checks the kind before a
 * command is logged, which is safe because a kind never changes, and logs only commands that earlier releases understand. Thread-safe.
 */
final class EarlierRules {

    /** The first rules version that runs messages and workflows. */
    private static final int MESSAGES_SINCE_VERSION = 2;

    private final Coordinator coordinator;
    private final ArchiveLookups archive;
    private final Function<Command, CompletableFuture<Reply>> log;

    /** @param log logs a command unchanged */
    EarlierRules(Coordinator coordinator, ArchiveLookups archive, Function<Command, CompletableFuture<Reply>> log) {
        this.coordinator = coordinator;
        this.archive = archive;
        this.log = log;
    }

    CompletableFuture<Reply> submit(Command command) {
        int version = coordinator.activeVersion();
        if (command instanceof Command.Prepare && command.neededVersion() > version) {
            return CompletableFuture.completedFuture(Command.Prepare.unsupported());
        }
        if (command instanceof Command.OfWorkflow && command.neededVersion() > version) {
            return CompletableFuture.completedFuture(Command.OfWorkflow.unsupported());
        }
        if (neededVersion(command) > version) {
            return CompletableFuture.completedFuture(command instanceof Command.Bind
                    ? Command.Bind.unsupported()
                    : Reply.refused(ErrorCode.NO_LEADER,
                            "a node of this cluster may run an earlier release that does not support this request,"
                                    + " so it was not applied. Upgrade all nodes, and start those that are down",
                            null));
        }
        if (version >= KindTerms.SINCE_VERSION) {
            return log.apply(command);
        }
        if (command instanceof Command.Begin begin && begin.imported() == null) {
            Attributes attributes = LegacyKinds.annotated(begin);
            // Exactly the terms that a node derives from the snapshot of an earlier release.
            return log.apply(new Command.Begin(begin.gid(), begin.mode(), begin.deadlineMillis(), begin.policy(),
                    begin.order(), attributes,
                    begin.branches(), begin.lookedAt(),
                    LegacyKinds.terms(begin.mode(), attributes, LegacyDelay::millis)));
        }
        if (command instanceof Command.OfKind ofKind && (version >= MESSAGES_SINCE_VERSION || namesKind(ofKind))) {
            return coordinator.peek(ofKind.gid())
                    .thenCompose(known -> known == null || KindCheck.refusal(ofKind, known) != null
                            ? submitWhenCurrent(ofKind)
                            : submit(ofKind, known));
        }
        return log.apply(command);
    }

    private static int neededVersion(Command command) {
        boolean isTranslated = command instanceof Command.Resolve || command instanceof Command.RecordStep
                || command instanceof Command.Begin begin && begin.imported() == null
                        && begin.kindTerms() instanceof KindTerms.Owned
                        && !(begin.kindTerms() instanceof KindTerms.OfResources);
        return isTranslated ? MESSAGES_SINCE_VERSION : command.neededVersion();
    }

    private static boolean namesKind(Command.OfKind command) {
        return command instanceof Command.Register register && register.kind() != null
                || command instanceof Command.Decide decide && decide.kind() != null;
    }

    /**
     * A refusal is not logged, so it must not rest on stale state. An empty heartbeat waits for the commands that are still queued, and proves
     * that this node is the leader.
     */
    private CompletableFuture<Reply> submitWhenCurrent(Command.OfKind command) {
        return log.apply(new Command.Heartbeat(List.of())).thenCompose(barrier -> barrier instanceof Reply.Refused
                ? CompletableFuture.completedFuture(barrier)
                : coordinator.peek(command.gid())
                        .thenCompose(known -> known == null ? fromArchive(command) : submit(command, known)));
    }

    private CompletableFuture<Reply> fromArchive(Command.OfKind command) {
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        archive.unknown(command, Reply.notFound(command.gid()), reply);
        return reply;
    }

    private CompletableFuture<Reply> submit(Command.OfKind command, Transaction known) {
        Reply refusal = KindCheck.refusal(command, known);
        if (refusal != null) {
            return CompletableFuture.completedFuture(refusal);
        }
        if (command instanceof Command.Resolve resolve) {
            Reply contradiction = WorkflowSteps.contradiction(resolve, known);
            return contradiction != null
                    ? CompletableFuture.completedFuture(contradiction)
                    : translated(resolve, LegacyKinds.decide(resolve, known.terms()));
        }
        if (command instanceof Command.RecordStep record) {
            return translated(record, LegacyKinds.register(record)).thenApply(reply -> reply instanceof Reply.Done done
                    ? Objects.requireNonNullElse(WorkflowSteps.conflict(record, done.transaction()), reply)
                    : reply);
        }
        return log.apply(command);
    }

    /** The translation is refused if the new rules were activated meanwhile, or if the archive has responded. */
    private CompletableFuture<Reply> translated(Command.OfOwner original, Command translation) {
        return log.apply(translation).thenCompose(
                reply -> reply instanceof Reply.Refused refused && refused.code() == ErrorCode.MODE_CONFLICT
                        ? coordinator.submit(original)
                        : CompletableFuture.completedFuture(reply));
    }

    /** The command that logs the response to a callback. If it is refused, the dispatcher repeats the callback. */
    Command forActiveRules(Command.Resolve resolve, Transaction prepared) {
        return coordinator.activeVersion() < KindTerms.SINCE_VERSION
                ? LegacyKinds.decide(resolve, prepared.terms())
                : resolve;
    }
}
