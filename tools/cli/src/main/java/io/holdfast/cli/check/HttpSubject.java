package io.holdfast.cli.check;

import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.check.Amounts;
import io.holdfast.check.Delivery;
import io.holdfast.check.Manner;
import io.holdfast.check.NotCheckableException;
import io.holdfast.check.Reply;
import io.holdfast.check.Subject;
import io.holdfast.core.Attributes.Header;
import io.holdfast.core.Payload;
import io.holdfast.delivery.participant.HttpParticipants;
import io.holdfast.engine.Participants.Call;
import io.holdfast.engine.Participants.Result;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A participant behind an address, called as the server calls it. */
final class HttpSubject implements Subject {

    /** As long as the server waits. */
    private static final int CALL_MILLIS = 3_000;
    private static final long SETTLE_MILLIS = 3;
    private static final long START_LIMIT_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long START_PAUSE_MILLIS = 50;
    private static final Pattern STATUS = Pattern.compile("status (\\d{3})(?:: )?(.*)", Pattern.DOTALL);

    private final String name;
    private final String address;
    private final Mode mode;
    private final Payload payload;
    private final @Nullable Payload rejected;
    private final List<Header> headers;
    private final HttpParticipants participants;
    private final WatchedAmounts amounts;
    private final @Nullable RestartCommand restart;
    private final AtomicInteger epoch = new AtomicInteger();

    /**
     * @param address  {@code {op}} in it stands for the operation
     * @param rejected a payload that Try has to reject; null for none
     * @param headers  of every call
     * @param restart  null for none
     */
    HttpSubject(String name, String address, Mode mode, Payload payload, @Nullable Payload rejected,
            List<Header> headers, HttpParticipants participants, WatchedAmounts amounts,
            @Nullable RestartCommand restart) {
        this.name = name;
        this.address = address;
        this.mode = mode;
        this.payload = payload;
        this.rejected = rejected;
        this.headers = headers;
        this.participants = participants;
        this.amounts = amounts;
        this.restart = restart;
    }

    /** The address of an operation. */
    static String address(String template, Operation operation) {
        return template.replace("{op}", operation.wireName());
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public Reply deliver(Delivery delivery) throws InterruptedException {
        Payload body = delivery.isToBeRejected() && rejected != null ? rejected : payload;
        Call call = new Call(delivery.gid(), mode, delivery.branchId(), delivery.operation(),
                address(address, delivery.operation()), body, headers, CALL_MILLIS, "", "native",
                "1." + epoch.incrementAndGet());
        CompletableFuture<Result> result = new CompletableFuture<>();
        if (delivery.manner() == Manner.UNHEARD) {
            participants.callAndHangUp(call, result::complete);
        } else {
            participants.call(call, result::complete);
        }
        try {
            return reply(result.get());
        } catch (ExecutionException e) {
            throw new IllegalStateException("a call always has a result", e);
        }
    }

    private static Reply reply(Result result) {
        return switch (result) {
            case Result.Success success -> new Reply(200, "");
            case Result.Failure failure -> reply(409, failure.detail());
            case Result.Ongoing ongoing -> reply(425, ongoing.detail());
            case Result.Unknown unknown -> reply(0, unknown.detail());
            case Result.HandedBack nothing -> new Reply(0, "not sent");
        };
    }

    /** @param status if the text names none */
    private static Reply reply(int status, String detail) {
        Matcher parts = STATUS.matcher(detail);
        return parts.matches()
                ? new Reply(Integer.parseInt(parts.group(1)), parts.group(2))
                : new Reply(status, detail);
    }

    @Override
    public Amounts amounts() throws NotCheckableException, InterruptedException {
        return amounts.read();
    }

    @Override
    public Set<Manner> manners() {
        return EnumSet.of(Manner.HEARD, Manner.UNHEARD);
    }

    @Override
    public void settle() throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(SETTLE_MILLIS);
    }

    @Override
    public boolean canBeRejected() {
        return rejected != null;
    }

    @Override
    public boolean canRestart() {
        return restart != null;
    }

    /** Ready is what answers the Cancel of a branch that does not exist, and tells its amounts. */
    @Override
    public void restart() throws NotCheckableException, InterruptedException {
        if (restart == null) {
            throw new IllegalStateException("no restart command was specified");
        }
        restart.run();
        Delivery harmless = new Delivery("check-start-" + UUID.randomUUID(), "01",
                mode == Mode.TCC ? Operation.CANCEL : Operation.COMPENSATE, Manner.HEARD, false);
        long beganNanos = System.nanoTime();
        while (true) {
            boolean isLate = System.nanoTime() - beganNanos > START_LIMIT_NANOS;
            Reply reply = deliver(harmless);
            if (reply.status() != 0) {
                try {
                    Amounts unused = amounts.read();
                    return;
                } catch (NotCheckableException e) {
                    if (isLate) {
                        throw e;
                    }
                }
            } else if (isLate) {
                throw new NotCheckableException("--restart: the participant did not respond within "
                        + TimeUnit.NANOSECONDS.toSeconds(START_LIMIT_NANOS) + " s: " + reply.detail());
            }
            TimeUnit.MILLISECONDS.sleep(START_PAUSE_MILLIS);
        }
    }
}
