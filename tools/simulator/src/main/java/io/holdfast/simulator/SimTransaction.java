package io.holdfast.simulator;

import io.holdfast.api.Decision;
import io.holdfast.api.Mode;
import io.holdfast.api.TransactionKind;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.core.Attributes;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Callback;
import io.holdfast.core.Command;
import io.holdfast.core.Imported;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Payload;
import io.holdfast.core.SagaOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The plan of one transaction, for any application that runs it. */
final class SimTransaction {

    private static final int MAX_BRANCHES = 4;
    private static final int JOINED_ONE_IN = 3;
    private static final int IMPORTED_ONE_IN = 4;
    private static final int REVERSED_ONE_IN = 7;
    private static final int MESSAGE_ONE_IN = 5;
    private static final int BRANCH_ADDRESSES_ONE_IN = 4;

    /** What the application runs. */
    enum Kind {
        TCC,
        SAGA,
        XA,
        /** A TCC that commits with the database of its caller. */
        PREPARED_TCC,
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
    private final Callback callback;
    /** The delivery delay of a message, in whole seconds because earlier rules store seconds. */
    final long delayMillis;
    private final boolean hot;
    /** Whether other services than the one that decides call the Trys. */
    final boolean isJoined;
    /** Whether another coordinator runs the first action of this Saga and then hands it over. */
    final boolean isImported;
    /** Whether the first action of this Saga waits for a signal. */
    final boolean awaitsSignal;

    /**
     * @param hot          whether all branches are at the same host
     * @param withMessages whether some are messages, workflows, XA transactions and prepared TCCs
     */
    SimTransaction(int number, RandomGenerator random, boolean hot, boolean withMessages) {
        this.number = number;
        Kind drawn = random.nextBoolean() ? Kind.TCC : Kind.SAGA;
        this.kind = withMessages ? switch (number % MESSAGE_ONE_IN) {
            case 0 -> Kind.MESSAGE;
            case 1 -> Kind.WORKFLOW;
            case 2 -> drawn == Kind.TCC ? Kind.PREPARED_TCC : drawn;
            case 3 -> drawn == Kind.TCC ? Kind.XA : drawn;
            default -> drawn;
        } : drawn;
        this.mode = kind == Kind.SAGA ? Mode.SAGA : Mode.TCC;
        this.gid = kind.name().toLowerCase(Locale.ROOT) + "-" + number;
        this.branchCount = 1 + random.nextInt(MAX_BRANCHES);
        this.hot = hot;
        this.isJoined = (kind == Kind.TCC || kind == Kind.PREPARED_TCC) && number % JOINED_ONE_IN == 0;
        boolean saga = kind == Kind.SAGA;
        this.isImported = saga && withMessages && number % IMPORTED_ONE_IN == 3;
        this.awaitsSignal = saga && withMessages && number % 2 == 0;
        this.policy = new CallPolicy(1_000, 200, 5_000, 500, saga && random.nextInt(4) == 0 ? 3 : 0);
        boolean concurrent = random.nextBoolean();
        this.order = switch (kind) {
            case TCC -> withMessages && number % REVERSED_ONE_IN == 1 ? SagaOrder.REVERSE : SagaOrder.SEQUENTIAL;
            case XA, PREPARED_TCC -> SagaOrder.SEQUENTIAL;
            case SAGA -> concurrent && branchCount > 2
                    ? new SagaOrder(true, List.of(List.of(), List.of(), List.of(0, 1)))
                    : new SagaOrder(concurrent, List.of());
            case MESSAGE -> SagaOrder.chain(branchCount);
            case WORKFLOW -> SagaOrder.chain(0);
        };
        this.deadlineMillis = switch (kind) {
            case TCC, XA, PREPARED_TCC -> 500 + random.nextInt(8_000);
            case SAGA -> random.nextInt(5) == 0 ? 500 + random.nextInt(5_000) : 0;
            case MESSAGE, WORKFLOW -> 0;
        };
        this.callback = new Callback("http://" + (hot ? "participant-0" : "owner") + ":80/callback",
                200 + random.nextInt(5_000));
        this.delayMillis = kind == Kind.MESSAGE && random.nextInt(3) == 0 ? 1_000L * random.nextInt(1, 8) : 0;
    }

    Command.Begin begin() {
        // Earlier rules derive the kind from the protocol name, and the delay from the custom data.
        String wire = switch (kind) {
            case TCC, SAGA, PREPARED_TCC -> "sim";
            case XA -> Attributes.XA;
            case MESSAGE -> Attributes.MESSAGE;
            case WORKFLOW -> Attributes.WORKFLOW;
        };
        String customData = delayMillis == 0 ? "" : "{\"delay\":" + delayMillis / 1_000 + "}";
        return new Command.Begin(gid, mode, deadlineMillis, policy, order,
                new Attributes(wire, "", "key-" + gid, customData, List.of(), false),
                kind == Kind.SAGA || kind == Kind.MESSAGE ? specs(0, branchCount) : List.of()).as(kindTerms());
    }

    Command.Begin imported(boolean firstActionDone) {
        List<Imported.BranchProgress> progress = new ArrayList<>();
        for (int i = 0; i < branchCount; i++) {
            progress.add(new Imported.BranchProgress(i == 0 && firstActionDone, false, false, null));
        }
        return begin().continuing(new Imported(deadlineMillis / 2, null, "", policy.retryLimit() / 2, progress));
    }

    private KindTerms kindTerms() {
        return switch (kind) {
            case TCC, SAGA, PREPARED_TCC -> KindTerms.of(mode);
            case XA -> KindTerms.XA;
            case MESSAGE -> new KindTerms.Message(callback, delayMillis, number, 0);
            case WORKFLOW -> new KindTerms.Workflow(callback, "");
        };
    }

    Command.Register register(int index) {
        return new Command.Register(gid, specs(index, index + 1), isJoined, List.of(), expectedKind());
    }

    Command.Decide decide(Decision decision) {
        return new Command.Decide(gid, decision, decision == Decision.CONFIRM ? "" : "client says no", List.of(),
                Command.CallChanges.NONE, List.of(), expectedKind());
    }

    private @Nullable TransactionKind expectedKind() {
        return kind == Kind.XA ? TransactionKind.XA : null;
    }

    Command.Prepare prepare() {
        // A result would vouch for the Try of another service, which may have failed.
        return new Command.Prepare(gid, callback, List.of(),
                isJoined ? List.of() : List.of(new Command.TryResult(branchId(0), Payload.of(new byte[3]))))
                .ownedBy("shop");
    }

    Command.Resolve resolve(Decision decision, String result) {
        return new Command.Resolve(gid, kindTerms().kind(), decision, "", Command.CallChanges.NONE, delayMillis,
                result);
    }

    boolean beginsPrepared() {
        return kind == Kind.MESSAGE || kind == Kind.WORKFLOW;
    }

    /** Whether a {@link SimOwner} decides it once it is prepared. */
    boolean hasOwner() {
        return beginsPrepared() || kind == Kind.PREPARED_TCC;
    }

    /** What another service sends when its Try has succeeded. */
    Command.Register tried(int index) {
        return new Command.Register(gid, List.of(), isJoined, List.of(new Command.Tried(branchId(index), null)));
    }

    /** Whether connected services run its branches, whose addresses can be bound. */
    boolean hasBranchAddresses() {
        return !beginsPrepared() && number % BRANCH_ADDRESSES_ONE_IN == 2;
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
            specs.add(new BranchSpec(branchId(i), url + "/forward",
                    kind == Kind.MESSAGE ? "" : url + "/backward",
                    Payload.of(new byte[1 + i * 7])));
        }
        return specs;
    }

    static String branchId(int index) {
        return "0" + (index + 1);
    }
}
