package io.holdfast.seata.translation;

import io.holdfast.seata.codec.BranchType;
import io.holdfast.seata.session.Client;
import io.holdfast.seata.session.Invocation;
import java.util.concurrent.CompletableFuture;

/**
 * Refuses AT and TCC without the agent, and Saga actions, unless the operator has accepted that risk. An application can discard a refusal, so it is an incident too.
 */
record ModeAdmission(TranslationOptions options, Incident.Recorder incidents) {

    /** @throws IllegalArgumentException if only clients with the agent are admitted. A launcher needs it even without branches of its own */
    static void requireLauncher(Client client, TranslationOptions options) {
        if (!options.admits(client)) {
            throw new IllegalArgumentException(
                    "start this client with -javaagent:holdfast-seata-agent.jar. See \"Modes\" in docs/reference/seata.md");
        }
    }

    /** A refusal is an {@link IllegalArgumentException}. */
    CompletableFuture<?> admit(Invocation invocation, BranchType type) {
        return switch (type) {
            case AT -> require(Risk.AT_MODE, Incident.UNREVIEWED_AT, invocation);
            case TCC -> require(Risk.TCC_MODE, Incident.UNREVIEWED_ACTION, invocation);
            case SAGA_ANNOTATION -> require(Risk.SAGA_ACTIONS, Incident.UNREVIEWED_ACTION, invocation)
                    .thenCompose(accepted -> admit(invocation, BranchType.TCC));
            // Their admission depends on the client version; see XaAdmission and MachineRequests.
            case XA, SAGA -> CompletableFuture.completedFuture(type);
        };
    }

    private CompletableFuture<?> require(Risk risk, Incident incident, Invocation invocation) {
        if (options.accepts(risk) || risk != Risk.SAGA_ACTIONS && invocation.client().hasAgent()) {
            return CompletableFuture.completedFuture(risk);
        }
        CompletableFuture<String> recorded = new StandingIncident(incident, invocation.origin(), risk.key())
                .record(incidents);
        // seata-go would leave a refused AT branch open in its pool, where a later transaction commits it.
        return risk == Risk.AT_MODE && !invocation.client().isJava()
                ? recorded
                : recorded.thenCompose(gid -> CompletableFuture.failedFuture(new IllegalArgumentException(
                        (risk == Risk.SAGA_ACTIONS
                                ? "this mode is not enabled"
                                : "start this client with Holdfast's agent") + ". See the risk " + risk.key()
                                + " of the server's seata.acceptedRisks")));
    }
}
