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
import io.holdfast.core.Transaction;
import io.holdfast.core.lock.RowLocks;
import io.holdfast.engine.Coordinator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores each {@link Incident} as a transaction. Thread-safe. */
final class IncidentStore implements Incident.Recorder {

    private static final Logger LOG = LoggerFactory.getLogger(Incident.class);

    private record Event(Incident incident, String branchId, BranchSpec branch, Resource resource) {

        String gid(int occurrence) {
            return Incident.gid(resource.id(), branchId + (occurrence == 1 ? "" : "." + occurrence));
        }

        String application() {
            return resource.client().application();
        }

        boolean isRecordedBy(Transaction stored) {
            return !stored.state().isFinished() && Incident.of(stored).orElse(null) == incident
                    && Objects.requireNonNull(stored.branches().getFirst().resource()).client().application()
                            .equals(application());
        }
    }

    private final Coordinator engine;

    IncidentStore(Coordinator engine) {
        this.engine = engine;
    }

    @Override
    public CompletableFuture<Boolean> contains(String gid) {
        return engine.find(gid).thenApply(Objects::nonNull);
    }

    @Override
    public CompletableFuture<String> record(Incident incident, String xid, String branchId, ResourceClient client,
            Payload evidence) {
        String address = incident.address();
        return store(new Event(incident, branchId, new BranchSpec(incident.name(), address, address, evidence),
                new Resource(ResourceType.TCC, xid, client, RowLocks.NONE, false)), 1);
    }

    /** An open incident costs only a query. Neither a settled one nor a different one may absorb the event. */
    private CompletableFuture<String> store(Event event, int occurrence) {
        return engine.peek(event.gid(occurrence))
                .thenCompose(stored -> stored == null
                        ? mayUseReserve(event)
                                .thenCompose(usesReserve -> create(event, event.gid(occurrence), usesReserve))
                        : CompletableFuture.completedFuture(event.isRecordedBy(stored)))
                .thenCompose(isRecorded -> isRecorded
                        ? CompletableFuture.completedFuture(event.gid(occurrence))
                        : store(event, occurrence + 1));
    }

    /** A client can name any number of unknown xids, and no accepted work waits for their incidents. */
    private CompletableFuture<Boolean> mayUseReserve(Event event) {
        return event.incident().isStanding()
                ? CompletableFuture.completedFuture(true)
                : contains(event.resource().id());
    }

    /** Returns false if another transaction has the gid. */
    private CompletableFuture<Boolean> create(Event event, String gid, boolean usesReserve) {
        Command begin = new Command.Begin(gid, Mode.TCC, 0, GlobalRequests.POLICY, SagaOrder.SEQUENTIAL,
                GlobalRequests.attributes(event.application(), event.incident().name()), List.of(event.branch()))
                .as(KindTerms.Managed.ofIncident(event.resource(), usesReserve));
        return engine.submit(begin).thenApply(reply -> {
            if (reply instanceof Reply.Refused refused && refused.code() != ErrorCode.MODE_CONFLICT) {
                throw new Coordinator.EngineUnavailable(refused.message());
            }
            return reply;
        }).whenComplete((reply, failure) -> {
            if (failure != null || reply instanceof Reply.Done done && done.changed()) {
                LOG.atError().addKeyValue("gid", gid).log(event.incident().advice());
            }
        }).thenApply(reply -> reply instanceof Reply.Done done && event.isRecordedBy(done.transaction()));
    }
}
