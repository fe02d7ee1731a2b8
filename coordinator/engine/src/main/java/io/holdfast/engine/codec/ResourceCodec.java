package io.holdfast.engine.codec;

import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import io.holdfast.core.LockRequest;
import io.holdfast.core.RecoveryDirection;
import io.holdfast.core.Resource;
import io.holdfast.core.ResourceClient;
import io.holdfast.core.ResourceType;
import io.holdfast.core.lock.Row;
import io.holdfast.core.lock.RowLocks;
import io.holdfast.wire.log.v1.Conclude;
import io.holdfast.wire.log.v1.Enlist;
import io.holdfast.wire.log.v1.LogCommand;
import io.holdfast.wire.log.v1.ManagedTerms;
import io.holdfast.wire.log.v1.PhaseOne;
import io.holdfast.wire.log.v1.Recover;
import io.holdfast.wire.log.v1.Report;
import io.holdfast.wire.log.v1.TableRows;
import java.util.ArrayList;
import java.util.List;

/** Converts resources, row locks and their commands, for the log and the store. Thread-safe: no state. */
final class ResourceCodec {

    private ResourceCodec() {
    }

    static void encode(Command.OfResources command, LogCommand.Builder to) {
        switch (command) {
            case Command.Enlist enlist -> to.setEnlist(Enlist.newBuilder().setGid(enlist.gid())
                    .setBranch(CommandEncoder.branch(enlist.branch())).setResource(encode(enlist.resource()))
                    .setWaitMillis(enlist.waitMillis()));
            case Command.Report report -> to.setReport(Report.newBuilder().setGid(report.gid())
                    .setBranchId(report.branchId()).setOutcome(encode(report.outcome()))
                    .setPayload(CommandEncoder.bytes(report.payload())));
            case Command.Conclude conclude -> to.setConclude(Conclude.newBuilder().setGid(conclude.gid())
                    .setDecision(CommandEncoder.decision(conclude.decision())));
            case Command.Recover recover ->
                to.setRecover(Recover.newBuilder().setGid(recover.gid()).setDirection(encode(recover.direction())));
        }
    }

    static Command enlist(Enlist from) throws InvalidProtocolBufferException {
        return new Command.Enlist(from.getGid(), CommandDecoder.branch(from.getBranch()), resource(from.getResource()),
                from.getWaitMillis());
    }

    static Command report(Report from) throws InvalidProtocolBufferException {
        Command.PhaseOne outcome = switch (from.getOutcome()) {
            case PHASE_ONE_UNCHANGED -> Command.PhaseOne.UNCHANGED;
            case PHASE_ONE_FAILED -> Command.PhaseOne.FAILED;
            case PHASE_ONE_READ_ONLY -> Command.PhaseOne.READ_ONLY;
            case UNRECOGNIZED -> throw CommandDecoder.unknown("outcome");
        };
        return new Command.Report(from.getGid(), from.getBranchId(), outcome,
                CommandDecoder.payload(from.getPayload()));
    }

    private static PhaseOne encode(Command.PhaseOne outcome) {
        return switch (outcome) {
            case UNCHANGED -> PhaseOne.PHASE_ONE_UNCHANGED;
            case FAILED -> PhaseOne.PHASE_ONE_FAILED;
            case READ_ONLY -> PhaseOne.PHASE_ONE_READ_ONLY;
        };
    }

    static io.holdfast.wire.log.v1.Resource encode(Resource resource) {
        ResourceClient client = resource.client();
        var to = io.holdfast.wire.log.v1.Resource.newBuilder().setType(switch (resource.type()) {
            case AT -> io.holdfast.wire.log.v1.ResourceType.RESOURCE_TYPE_AT;
            case TCC -> io.holdfast.wire.log.v1.ResourceType.RESOURCE_TYPE_TCC;
            case XA -> io.holdfast.wire.log.v1.ResourceType.RESOURCE_TYPE_XA;
            case SAGA -> io.holdfast.wire.log.v1.ResourceType.RESOURCE_TYPE_SAGA;
        }).setId(resource.id()).setApplication(client.application()).setNode(client.node()).setHost(client.host())
                .setPort(client.port()).setFailed(resource.hasFailed());
        return (resource.locks().equals(RowLocks.NONE) ? to : to.setLocks(encode(resource.locks()))).build();
    }

    static Resource resource(io.holdfast.wire.log.v1.Resource from) throws InvalidProtocolBufferException {
        ResourceType type = switch (from.getType()) {
            case RESOURCE_TYPE_AT -> ResourceType.AT;
            case RESOURCE_TYPE_TCC -> ResourceType.TCC;
            case RESOURCE_TYPE_XA -> ResourceType.XA;
            case RESOURCE_TYPE_SAGA -> ResourceType.SAGA;
            case RESOURCE_TYPE_UNSPECIFIED, UNRECOGNIZED -> throw CommandDecoder.unknown("resource type");
        };
        return new Resource(type, from.getId(),
                new ResourceClient(from.getApplication(), from.getNode(), from.getHost(), from.getPort()),
                from.hasLocks() ? locks(from.getLocks()) : RowLocks.NONE, from.getFailed());
    }

    private static io.holdfast.wire.log.v1.RowLocks encode(RowLocks locks) {
        var to = io.holdfast.wire.log.v1.RowLocks.newBuilder().setDatabase(locks.database())
                .addAllAliases(locks.aliases());
        TableRows.Builder table = null;
        for (Row row : locks.rows()) {
            if (table == null || !table.getTable().equals(row.table())) {
                table = to.addTablesBuilder().setTable(row.table());
            }
            table.addKeys(row.key());
        }
        return to.build();
    }

    private static RowLocks locks(io.holdfast.wire.log.v1.RowLocks from) {
        List<Row> rows = new ArrayList<>();
        for (TableRows table : from.getTablesList()) {
            table.getKeysList().forEach(key -> rows.add(new Row(table.getTable(), key)));
        }
        return new RowLocks(from.getDatabase(), from.getAliasesList(), rows);
    }

    static ManagedTerms encode(KindTerms.Managed terms) {
        ManagedTerms.Builder to = ManagedTerms.newBuilder().setSequential(terms.isSequential())
                .setExpired(terms.hasExpired());
        if (terms.incident() != null) {
            to.setIncident(encode(terms.incident())).setWithoutReserve(!terms.usesReserve());
        }
        for (LockRequest request : terms.waiting()) {
            to.addWaitingBuilder().setTicket(request.ticket()).setUntilMillis(request.untilMillis())
                    .setBranch(CommandEncoder.branch(request.branch())).setResource(encode(request.resource()));
        }
        return to.build();
    }

    static KindTerms managed(ManagedTerms from) throws InvalidProtocolBufferException {
        List<LockRequest> waiting = new ArrayList<>();
        for (var request : from.getWaitingList()) {
            waiting.add(new LockRequest(request.getTicket(), request.getUntilMillis(),
                    CommandDecoder.branch(request.getBranch()), resource(request.getResource())));
        }
        return new KindTerms.Managed(from.getSequential(), from.getExpired(), waiting,
                from.hasIncident() ? resource(from.getIncident()) : null,
                from.hasIncident() && !from.getWithoutReserve());
    }

    static io.holdfast.wire.log.v1.RecoveryDirection encode(RecoveryDirection direction) {
        return switch (direction) {
            case AFTER_TIMEOUT -> io.holdfast.wire.log.v1.RecoveryDirection.RECOVERY_DIRECTION_AFTER_TIMEOUT;
            case FORWARD -> io.holdfast.wire.log.v1.RecoveryDirection.RECOVERY_DIRECTION_FORWARD;
            case BACKWARD -> io.holdfast.wire.log.v1.RecoveryDirection.RECOVERY_DIRECTION_BACKWARD;
        };
    }

    static RecoveryDirection direction(io.holdfast.wire.log.v1.RecoveryDirection from)
            throws InvalidProtocolBufferException {
        return switch (from) {
            case RECOVERY_DIRECTION_AFTER_TIMEOUT -> RecoveryDirection.AFTER_TIMEOUT;
            case RECOVERY_DIRECTION_FORWARD -> RecoveryDirection.FORWARD;
            case RECOVERY_DIRECTION_BACKWARD -> RecoveryDirection.BACKWARD;
            case RECOVERY_DIRECTION_UNSPECIFIED, UNRECOGNIZED -> throw CommandDecoder.unknown("recovery direction");
        };
    }
}
