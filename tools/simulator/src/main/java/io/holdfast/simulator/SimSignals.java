package io.holdfast.simulator;

import io.holdfast.api.ErrorCode;
import io.holdfast.core.Command;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.core.Wait;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The first action of a Saga waits for a signal, whose senders race with its timeout. Both sides must learn the same winner. */
final class SimSignals {

    private static final String NAME = "paid";
    private static final int MAX_TIMEOUT_MILLIS = 3_000;
    private static final int MAX_SENDERS = 3;
    private static final int RETRY_MILLIS = 300;

    private final World world;
    private final Requests requests;
    private final String gid;
    private final RandomGenerator random;
    private final int timeoutMillis;
    private final Set<String> accepted = new HashSet<>();
    private final Set<String> late = new HashSet<>();
    /** The id of the signal that the workflow has recorded; empty for the timeout, and null before. */
    private @Nullable String recorded;

    SimSignals(World world, Requests requests, SimTransaction deal) {
        this.world = world;
        this.requests = requests;
        this.gid = deal.gid;
        this.random = world.streams.of("signals " + deal.number);
        this.timeoutMillis = 1 + random.nextInt(MAX_TIMEOUT_MILLIS);
    }

    /** Schedules the senders. Some of them repeat an id. */
    void start(int beginsAtMillis) {
        for (int senders = random.nextInt(MAX_SENDERS + 1); senders > 0; senders--) {
            String id = "payment-" + random.nextInt(2);
            world.schedule.after(beginsAtMillis + random.nextInt(2 * timeoutMillis), () -> send(id));
        }
    }

    private void send(String id) {
        new RetryingCaller(world, requests, random, true)
                .send(new Command.SendSignal(gid, NAME, id, Payload.of(new byte[2])), reply -> {
                    if (!(reply instanceof Reply.Refused refused)) {
                        accepted.add(id);
                    } else if (refused.code() == ErrorCode.TOO_LATE) {
                        late.add(id);
                    } else {
                        world.schedule.after(RETRY_MILLIS, () -> send(id));
                    }
                    check();
                });
    }

    /** Called for each delivery of the action. Returns whether the wait is over. */
    boolean isOver() {
        if (recorded == null) {
            Command await = new Command.Await(gid, SimTransaction.branchId(0), 1, NAME, timeoutMillis, "");
            requests.submit(random, await, reply -> {
                if (reply instanceof Reply.Done done) {
                    record(done.transaction());
                } else if (reply instanceof Reply.Refused refused && refused.code() == ErrorCode.UNSUPPORTED) {
                    requests.submit(random, new Command.Activate(world.supportedRules()), activated -> {
                    });
                }
            });
        }
        return recorded != null;
    }

    private void record(Transaction saga) {
        Wait wait = Objects.requireNonNull(saga.workflow().waitOf(0));
        if (wait.hasEnded()) {
            Violation.unless(recorded == null || recorded.equals(wait.signalId()),
                    "G7 the wait of %s has ended with '%s' and with '%s'", gid, String.valueOf(recorded),
                    wait.signalId());
            recorded = wait.signalId();
            check();
        }
    }

    private void check() {
        Violation.unless(!"".equals(recorded) || accepted.isEmpty(),
                "G7 the wait of %s has timed out, although %s was accepted", gid, accepted);
        Violation.unless(recorded == null || !late.contains(recorded),
                "G7 %s has received %s, whose sender was told that it is too late", gid, String.valueOf(recorded));
    }
}
