package io.holdfast.node.testing;

import io.holdfast.api.Mode;
import io.holdfast.core.Attributes;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Callback;
import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Payload;
import io.holdfast.core.RecoveryDirection;
import io.holdfast.core.Resource;
import io.holdfast.core.ResourceClient;
import io.holdfast.core.ResourceType;
import io.holdfast.core.SagaOrder;
import io.holdfast.core.lock.Row;
import io.holdfast.core.lock.RowLocks;
import io.holdfast.seata.translation.Addresses;
import io.holdfast.seata.translation.Incident;
import java.util.List;
import java.util.stream.Stream;

/** The commands that the port for Seata's clients submits. */
public final class SeataCommands {

    public static final String DATABASE = "jdbc:mysql://db:3306/shop";
    public static final String FOREIGN_WRITE = "a write outside the transaction has changed its rows";

    private static final int HOUR_MILLIS = 3_600_000;
    private static final ResourceClient CLIENT = new ResourceClient("shop", "127.0.0.1:1", "10.0.0.7", 40_000);

    private SeataCommands() {
    }

    public static Command begin(String gid) {
        return begin(gid, HOUR_MILLIS, new KindTerms.Managed(false));
    }

    public static Command beginMachine(String gid) {
        return begin(gid, 0,
                new KindTerms.StateMachine(
                        new Callback(Addresses.of(ResourceType.SAGA, "shop", "shop#group"), HOUR_MILLIS, "shop#group"),
                        RecoveryDirection.AFTER_TIMEOUT));
    }

    private static Command begin(String gid, long deadlineMillis, KindTerms terms, BranchSpec... branches) {
        return new Command.Begin(gid, Mode.TCC, deadlineMillis, new CallPolicy(15_000, 500, 30_000, 1_000, 0),
                SagaOrder.SEQUENTIAL, Attributes.NONE.over("seata"), List.of(branches)).as(terms);
    }

    /** An AT branch that waits for its rows, each given as {@code TABLE:KEY}. */
    public static Command at(String gid, String branchId, String... rows) {
        return enlist(gid, branchId, ResourceType.AT, new RowLocks("db:3306/shop", List.of("proxy:6033/shop"), Stream
                .of(rows).map(row -> row.split(":", 2)).map(parts -> new Row(parts[0], parts[1])).toList()));
    }

    public static Command xa(String gid, String branchId) {
        return enlist(gid, branchId, ResourceType.XA, RowLocks.NONE);
    }

    public static Command incident(String gid, Incident incident) {
        BranchSpec branch = new BranchSpec(incident.name(), incident.address(), incident.address(), Payload.EMPTY);
        return begin(gid, 0,
                KindTerms.Managed.ofIncident(new Resource(ResourceType.TCC, DATABASE, CLIENT, RowLocks.NONE, false),
                        true),
                branch);
    }

    /** As an earlier release has stored it. */
    public static Command refusal(String gid, String branchId) {
        return new Command.Enlist(gid, new BranchSpec(branchId, "", "", Payload.EMPTY),
                new Resource(ResourceType.AT, "(refused)", CLIENT, RowLocks.NONE, true), 0);
    }

    private static Command enlist(String gid, String branchId, ResourceType type, RowLocks locks) {
        String address = Addresses.of(type, CLIENT.application(), DATABASE);
        return new Command.Enlist(gid, new BranchSpec(branchId, address, address, Payload.EMPTY),
                new Resource(type, DATABASE, CLIENT, locks, false), HOUR_MILLIS);
    }
}
