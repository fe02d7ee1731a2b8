package io.holdfast.seata.translation;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.Resource;
import io.holdfast.core.ResourceClient;
import io.holdfast.core.ResourceType;
import io.holdfast.core.SagaOrder;
import io.holdfast.core.lock.RowLocks;
import io.holdfast.engine.Coordinator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores each {@link Incident} as a transaction. Thread-safe. */
public final class IncidentStore {

    private static final Logger LOG = LoggerFactory.getLogger(Incident.class);

    private final Coordinator engine;
    private final ResourceClient reporter;

    /** @param engine without flow rules, which must not reject an incident */
    public IncidentStore(Coordinator engine, ResourceClient reporter) {
        this.engine = engine;
        this.reporter = reporter;
    }

    /** Stores an incident under its {@link Incident#gid}, unless it is open already. Fails unless it is stored. */
    public CompletableFuture<Void> record(Incident incident, String subject, String part) {
        return record(incident, subject, part, 1);
    }

    /** A settled incident must not absorb a new occurrence. */
    private CompletableFuture<Void> record(Incident incident, String subject, String part, int occurrence) {
        String gid = Incident.gid(subject, occurrence == 1 ? part : part + "." + occurrence);
        String address = incident.address();
        Command begin = new Command.Begin(gid, Mode.TCC, 0, GlobalRequests.POLICY, SagaOrder.SEQUENTIAL,
                GlobalRequests.attributes(reporter.application(), incident.name()),
                List.of(new BranchSpec(incident.name(), address, address, Payload.EMPTY)))
                .as(KindTerms.Managed
                        .ofIncident(new Resource(ResourceType.TCC, subject, reporter, RowLocks.NONE, false), true));
        return engine.submit(begin).thenCompose(reply -> {
            if (reply instanceof Reply.Refused refused && refused.code() != ErrorCode.MODE_CONFLICT) {
                throw new Coordinator.EngineUnavailable(refused.message());
            }
            if (!(reply instanceof Reply.Done done) || done.transaction().state().isFinished()) {
                return record(incident, subject, part, occurrence + 1);
            }
            if (done.changed()) {
                LOG.atError().addKeyValue("gid", gid).log(incident.advice());
            }
            return CompletableFuture.completedFuture(null);
        });
    }
}
