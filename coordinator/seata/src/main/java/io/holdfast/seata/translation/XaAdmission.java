package io.holdfast.seata.translation;

import io.holdfast.api.Decision;
import io.holdfast.core.Branch;
import io.holdfast.core.Command;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.Resource;
import io.holdfast.core.ResourceType;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.seata.codec.ResourceIds;
import io.holdfast.seata.session.Client;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Refuses the XA branches of unsafe clients, and branches that may depend on the writes of an XA branch. Each XA branch is a separate database
 * transaction, so the rest of its global transaction cannot see them. Thread-safe.
 */
final class XaAdmission {

    private final TranslationOptions options;
    private final boolean guardsVisibility;
    /** A query before the registration refuses a branch without storing it, but would delay every branch of systems without XA. */
    private final boolean checksInAdvance;

    XaAdmission(TranslationOptions options) {
        this.options = options;
        this.guardsVisibility = !options.accepts(Risk.XA_VISIBILITY);
        this.checksInAdvance = guardsVisibility
                && Stream.of(Risk.LEGACY_XA, Risk.XA_DRIVERS, Risk.XA_PREPARE_ON_CLOSE).anyMatch(options::accepts);
    }

    /** Submits the command. A refusal by a guard is an {@link IllegalArgumentException}. */
    CompletableFuture<Reply> enlist(Coordinator coordinator, Client client, Command.Enlist enlist) {
        if (enlist.resource().type() == ResourceType.XA) {
            if (!isProtected(client, enlist.resource().id())) {
                requireAcceptedDefects(client, enlist.resource().id());
            }
            return enlistOrWithdraw(coordinator, enlist);
        }
        if (!guardsVisibility) {
            return Failures.submit(coordinator, enlist);
        }
        if (!checksInAdvance) {
            return enlistOrWithdraw(coordinator, enlist);
        }
        return coordinator.peek(enlist.gid())
                .thenCompose(known -> known != null && known.hasResources()
                        && known.branch(enlist.branch().branchId()) == null && conflicts(known, enlist)
                                ? refusal()
                                : enlistOrWithdraw(coordinator, enlist));
    }

    /** The agent runs the branches itself. Before 1.5, the protocol cannot report a missing one. */
    static boolean isProtected(Client client, String resourceId) {
        return client.hasAgent() && client.version() >= Client.VERSION_1_5
                && Stream.of("jdbc:postgresql:", "jdbc:mariadb:", "jdbc:mysql:").anyMatch(resourceId::startsWith);
    }

    private void requireAcceptedDefects(Client client, String resourceId) {
        requireAccepted(riskOf(client));
        if (client.version() >= Client.VERSION_2_6 && ResourceIds.isMysql(resourceId)) {
            requireAccepted(Risk.XA_RUNNING_ROLLBACKS);
        }
        if (resourceId.startsWith("jdbc:mysql:")) {
            requireAccepted(Risk.XA_MYSQL_URLS);
        }
    }

    private static Risk riskOf(Client client) {
        return !client.isJava() || client.version() < Client.VERSION_2_3
                ? Risk.LEGACY_XA
                : client.version() > Client.VERSION_2_3 ? Risk.XA_PREPARE_ON_CLOSE : Risk.XA_DRIVERS;
    }

    private void requireAccepted(Risk risk) {
        if (!options.accepts(risk)) {
            throw new IllegalArgumentException("XA can lose writes with this client. See the risk " + risk.key()
                    + " of the server's seata.acceptedRisks");
        }
    }

    /** The log orders concurrent registrations, so a conflicting branch is first registered and then {@linkplain Branch#isRefused refused}. */
    private CompletableFuture<Reply> enlistOrWithdraw(Coordinator coordinator, Command.Enlist enlist) {
        String branchId = enlist.branch().branchId();
        return Failures.submit(coordinator, enlist).thenCompose(reply -> {
            if (reply instanceof Reply.Done done && (isWithdrawn(done.transaction(), branchId)
                    || guardsVisibility && conflicts(done.transaction(), enlist))) {
                if (enlist.resource().type() == ResourceType.AT) {
                    // Only a decision releases its locks.
                    return Failures.submit(coordinator, new Command.Conclude(enlist.gid(), Decision.CANCEL))
                            .thenCompose(cancelled -> refusal());
                }
                // The failure comes first, so that no commit can omit the branch.
                return report(coordinator, enlist, Command.PhaseOne.FAILED)
                        .thenCompose(failed -> report(coordinator, enlist, Command.PhaseOne.READ_ONLY))
                        .thenCompose(withdrawn -> refusal());
            }
            return CompletableFuture.completedFuture(reply);
        });
    }

    private static CompletableFuture<Reply> report(Coordinator coordinator, Command.Enlist enlist,
            Command.PhaseOne outcome) {
        return Failures.submit(coordinator,
                new Command.Report(enlist.gid(), enlist.branch().branchId(), outcome, Payload.EMPTY));
    }

    /** A previous leader with another configuration may have refused the same request. */
    private static boolean isWithdrawn(Transaction transaction, String branchId) {
        Branch branch = transaction.branch(branchId);
        return branch != null && branch.isRefused();
    }

    private boolean conflicts(Transaction transaction, Command.Enlist enlist) {
        return transaction.branches().stream()
                .takeWhile(branch -> !branch.branchId().equals(enlist.branch().branchId()))
                .anyMatch(branch -> conflicts(Objects.requireNonNull(branch.resource()), enlist.resource()))
                || transaction.lockRequests().stream()
                        .anyMatch(waiting -> conflicts(waiting.resource(), enlist.resource()));
    }

    /** An action does not name its database, and runs again in phase 2. */
    private boolean conflicts(Resource earlier, Resource added) {
        if (earlier.type() != ResourceType.XA && added.type() != ResourceType.XA) {
            return false;
        }
        return isAction(earlier) || isAction(added)
                || options.aliases().mayBeSame(earlier.id(), added.id(), options.accepts(Risk.UNLISTED_ALIASES));
    }

    private static boolean isAction(Resource resource) {
        return resource.type() == ResourceType.TCC || resource.type() == ResourceType.SAGA;
    }

    private static CompletableFuture<Reply> refusal() {
        return CompletableFuture.failedFuture(new IllegalArgumentException(
                "another branch may use the tables of an XA branch. See the server's risks " + Risk.XA_VISIBILITY.key()
                        + " and " + Risk.UNLISTED_ALIASES.key()));
    }
}
