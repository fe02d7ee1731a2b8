package io.holdfast.simulator;

import io.holdfast.api.Mode;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.core.Attributes;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Command;
import io.holdfast.core.Payload;
import io.holdfast.core.SagaOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;

/** The plan of one transaction, for any application that runs it. */
final class SimTransaction {

    private static final int MAX_BRANCHES = 4;
    private static final int JOINED_ONE_IN = 3;
    private static final int MESSAGE_ONE_IN = 5;
    private static final int BRANCH_ADDRESSES_ONE_IN = 4;

    /** What the application runs. */
    enum Kind {
        TCC,
        SAGA,
        /** Actions that are sent one after the other, once the application has said so. */
        MESSAGE,
        /** Steps that the application does itself and records. */
        WORKFLOW
    }

    final int number;
    final Kind kind;
    final Mode mode;
    final String gid;
    final int branchCount;
    private final CallPolicy policy;
    private final SagaOrder order;
    private final long deadlineMillis;
    private final boolean hot;
    /** Whether other services than the one that decides call the Trys. */
    final boolean isJoined;

    /**
     * @param hot          whether all branches are at the same host
     * @param withMessages whether some are messages and workflows
     */
    SimTransaction(int number, RandomGenerator random, boolean hot, boolean withMessages) {
        this.number = number;
        Kind drawn = random.nextBoolean() ? Kind.TCC : Kind.SAGA;
        this.kind = withMessages ? switch (number % MESSAGE_ONE_IN) {
            case 0 -> Kind.MESSAGE;
            case 1 -> Kind.WORKFLOW;
            default -> drawn;
        } : drawn;
        this.mode = kind == Kind.SAGA ? Mode.SAGA : Mode.TCC;
        this.gid = kind.name().toLowerCase(Locale.ROOT) + "-" + number;
        this.branchCount = 1 + random.nextInt(MAX_BRANCHES);
        this.hot = hot;
        this.isJoined = kind == Kind.TCC && number % JOINED_ONE_IN == 0;
        boolean saga = kind == Kind.SAGA;
        this.policy = new CallPolicy(1_000, 200, 5_000, 500, saga && random.nextInt(4) == 0 ? 3 : 0);
        boolean concurrent = random.nextBoolean();
        this.order = switch (kind) {
            case TCC -> SagaOrder.SEQUENTIAL;
            case SAGA -> concurrent && branchCount > 2
                    ? new SagaOrder(true, List.of(List.of(), List.of(), List.of(0, 1)))
                    : new SagaOrder(concurrent, List.of());
            case MESSAGE -> SagaOrder.chain(branchCount);
            case WORKFLOW -> SagaOrder.chain(0);
        };
        this.deadlineMillis = switch (kind) {
            case TCC -> 500 + random.nextInt(8_000);
            case SAGA -> random.nextInt(5) == 0 ? 500 + random.nextInt(5_000) : 0;
            case MESSAGE, WORKFLOW -> 0;
        };
    }

    Command.Begin begin() {
        return new Command.Begin(gid, mode, deadlineMillis, policy, order,
                new Attributes("sim", "", "key-" + gid, "", List.of(), false),
                kind == Kind.SAGA || kind == Kind.MESSAGE ? specs(0, branchCount) : List.of());
    }

    Command.Register register(int index) {
        return new Command.Register(gid, specs(index, index + 1), isJoined, List.of());
    }

    /** Whether the coordinator calls the application until it has decided, instead of setting it a deadline. */
    boolean isResumed() {
        return kind == Kind.MESSAGE || kind == Kind.WORKFLOW;
    }

    /** What another service sends when its Try has succeeded. */
    Command.Register tried(int index) {
        return new Command.Register(gid, List.of(), isJoined, List.of(new Command.Tried(branchId(index), null)));
    }

    /** Whether connected services run its branches, whose addresses can be bound. */
    boolean hasBranchAddresses() {
        return !isResumed() && number % BRANCH_ADDRESSES_ONE_IN == 2;
    }

    /** The registered address of a branch that a connected service runs. */
    BranchAddress address(int index) {
        return new BranchAddress("participant-" + (hot ? 0 : index), "");
    }

    private List<BranchSpec> specs(int from, int to) {
        List<BranchSpec> specs = new ArrayList<>();
        for (int i = from; i < to; i++) {
            if (hasBranchAddresses()) {
                String address = address(i).toString();
                specs.add(new BranchSpec(branchId(i), address, address, Payload.of(new byte[1 + i * 7])));
                continue;
            }
            String url = "http://participant-" + (hot ? 0 : i) + ":80/" + gid;
            specs.add(new BranchSpec(branchId(i), kind == Kind.WORKFLOW ? "" : url + "/forward",
                    kind == Kind.WORKFLOW || kind == Kind.MESSAGE ? "" : url + "/backward",
                    Payload.of(new byte[1 + i * 7])));
        }
        return specs;
    }

    static String branchId(int index) {
        return "0" + (index + 1);
    }
}
