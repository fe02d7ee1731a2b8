package io.holdfast.simulator;

import io.holdfast.api.Decision;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Participants;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One application with one transaction. It never gives up: after an unknown outcome it retries with the same id, at any
 * node. Some transactions have two applications, because the first was taken for dead and started again; both follow
 * the same plan.
 */
final class SimClient {

    private static final int TRY_TIMEOUT_MILLIS = 1_000;
    private static final int TRY_ATTEMPTS = 3;
    private static final int MIN_ASK_MILLIS = 300;
    private static final int MAX_ASK_MILLIS = 3_000;
    private static final int GIVES_UP_ONE_IN = 6;
    private static final int OPERATOR_CANCELS_ONE_IN = 4;
    private static final int MAX_RACE_MILLIS = 200;

    final SimTransaction deal;
    private final World world;
    private final Requests requests;
    private final RandomGenerator random;
    private final Runnable onEnd;
    private final SimBinder binder;
    private final RetryingCaller caller;
    private final ForeignClient foreigner;
    private final boolean wantsConfirm;
    private final List<String> tried = new ArrayList<>();
    private int asking;
    private @Nullable Transaction begun;
    private boolean ended;

    /** @param onEnd called once, when the application knows that its transaction has finished */
    SimClient(World world, Requests requests, SimTransaction deal, RandomGenerator random, Runnable onEnd) {
        this.world = world;
        this.requests = requests;
        this.deal = deal;
        this.random = random;
        this.onEnd = onEnd;
        this.binder = new SimBinder(world, requests, world.streams.of("binder " + deal.number));
        this.caller = new RetryingCaller(world, requests, deal, random);
        this.foreigner = new ForeignClient(world, requests, deal);
        this.wantsConfirm = random.nextInt(4) != 0;
    }

    boolean hasEnded() {
        return ended;
    }

    void start() {
        if (deal.isImported) {
            world.participants.deliver(Network.APPLICATIONS, deal.gid, SimTransaction.branchId(0), Operation.ACTION,
                    TRY_TIMEOUT_MILLIS,
                    result -> begin(deal.imported(result instanceof Participants.Result.Success)));
        } else {
            begin(deal.begin());
        }
    }

    private void begin(Command.Begin begin) {
        send(begin, reply -> {
            if (deal.mode == Mode.SAGA) {
                for (int index = 0; index < deal.branchCount; index++) {
                    binder.race(deal, index);
                }
                follow();
            } else if (deal.beginsPrepared()) {
                startOwner(((Reply.Done) reply).transaction());
            } else {
                if (deal.kind == SimTransaction.Kind.XA) {
                    foreigner.interfere();
                }
                register(0);
            }
        });
    }

    private void startOwner(Transaction prepared) {
        Objects.requireNonNull(world.truth.owner(deal.gid)).start(prepared);
        foreigner.interfere();
        follow();
    }

    private void prepare() {
        if (random.nextInt(OPERATOR_CANCELS_ONE_IN) == 0) {
            race(new Command.Operate(deal.gid, Command.OperatorAction.CANCEL, "sim", "looks stuck"));
        }
        if (random.nextInt(GIVES_UP_ONE_IN) == 0) {
            // Without a reply, the caller rolls back and cancels. Its prepare may arrive before or after that.
            race(deal.prepare());
            world.schedule.after(random.nextInt(MAX_RACE_MILLIS), () -> decide(false));
            return;
        }
        send(deal.prepare(), reply -> {
            if (reply instanceof Reply.Done done) {
                startOwner(done.transaction());
            } else {
                decide(false);
            }
        });
    }

    /** Sends a command soon, and ignores the reply. */
    private void race(Command command) {
        world.schedule.after(random.nextInt(MAX_RACE_MILLIS), () -> requests.submit(random, command, reply -> {
        }));
    }

    private void register(int index) {
        if (world.faults.strikes(Fault.CLIENT_DIES)) {
            follow();
            return;
        }
        if (index == deal.branchCount) {
            if (deal.hasOwner()) {
                prepare();
            } else {
                decide(wantsConfirm);
            }
            return;
        }
        send(deal.register(index), reply -> {
            Violation.unless(!(reply instanceof Reply.Refused refused && refused.code() == ErrorCode.BRANCH_CONFLICT),
                    "G8 a repeated registration of %s is a conflict", deal.gid);
            binder.race(deal, index);
            if (!(reply instanceof Reply.Done)) {
                decide(false);
            } else {
                tryBranch(index, TRY_ATTEMPTS);
            }
        });
    }

    private void tryBranch(int index, int attemptsLeft) {
        String branchId = SimTransaction.branchId(index);
        world.participants.deliver(Network.APPLICATIONS, deal.gid, branchId, Operation.TRY, TRY_TIMEOUT_MILLIS,
                result -> {
                    if (result instanceof Participants.Result.Success) {
                        tried.add(branchId);
                        if (deal.isJoined) {
                            send(deal.tried(index), reply -> register(index + 1));
                        } else {
                            register(index + 1);
                        }
                    } else if (deal.isJoined && attemptsLeft == 0) {
                        // The caller of the other service may not know that its Try has failed, and goes on.
                        register(index + 1);
                    } else if (result instanceof Participants.Result.Failure || attemptsLeft == 0) {
                        decide(false);
                    } else {
                        tryBranch(index, attemptsLeft - 1);
                    }
                });
    }

    private void decide(boolean confirm) {
        Decision decision = confirm ? Decision.CONFIRM : Decision.CANCEL;
        if (confirm) {
            Violation.unless(deal.isJoined || tried.size() == deal.branchCount,
                    "the client would confirm what it did not try");
        }
        send(deal.decide(decision), reply -> {
            switch (reply) {
                // A confirm becomes a cancel while the Try of another service is missing.
                case Reply.Done done -> world.truth.toldOutcome(deal.gid,
                        deal.isJoined ? Objects.requireNonNull(done.transaction().state().decision()) : decision);
                case Reply.Refused refused -> {
                    if (refused.code() == ErrorCode.DECISION_CONFLICT) {
                        world.truth.toldOutcome(deal.gid,
                                decision == Decision.CONFIRM ? Decision.CANCEL : Decision.CONFIRM);
                    }
                }
                case Reply.Noted noted -> throw new Violation("a decision is not a note");
                case Reply.Value value -> throw new Violation("a decision is no value");
                case Reply.LockConflict conflict -> throw new Violation("a lock conflict without locks");
                case Reply.LookAgain again -> throw new Violation("the engine looks again by itself");
                case Reply.Alive alive -> throw new Violation("a decision is no heartbeat");
            }
            follow();
        });
    }

    /** Queries the transaction until it is finished, as an application would. */
    private void follow() {
        if (ended) {
            return;
        }
        int mine = ++asking;
        world.schedule.after(random.nextInt(MIN_ASK_MILLIS, MAX_ASK_MILLIS), () -> {
            world.schedule.after(RetryingCaller.TIMEOUT_MILLIS, () -> {
                if (mine == asking) {
                    follow();
                }
            });
            requests.find(random, deal.gid, found -> {
                Transaction transaction = found.transaction();
                if (transaction != null) {
                    seen(transaction);
                }
                if (mine == asking) {
                    follow();
                }
            });
        });
    }

    private void seen(Transaction transaction) {
        Decision decision = transaction.state().decision();
        if (decision != null) {
            world.truth.toldOutcome(deal.gid, decision);
        }
        if (transaction.state().isFinished() && !ended) {
            ended = true;
            asking++;
            onEnd.run();
        }
    }

    private void send(Command command, Consumer<Reply> then) {
        caller.send(command, reply -> {
            if (reply instanceof Reply.Done done) {
                remember(done.transaction());
            }
            then.accept(reply);
        });
    }

    private void remember(Transaction transaction) {
        Transaction first = begun == null ? transaction : begun;
        begun = first;
        FixedTerms.check(first, transaction);
    }

    /** Checks that the transaction ended with the terms with which it began, as far as this application knows them. */
    void judge(Transaction end) {
        if (begun != null) {
            FixedTerms.check(begun, end);
        }
    }
}
