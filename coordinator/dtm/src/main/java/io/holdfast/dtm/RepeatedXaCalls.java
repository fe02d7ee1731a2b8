package io.holdfast.dtm;

import io.holdfast.core.Attributes;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Participants;
import io.holdfast.runtime.call.ForwardingParticipants;
import java.util.LinkedHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Completes an XA branch only after its second success. dtm's Go client acknowledges a commit that MariaDB has ignored because the preparing
 * session had not ended yet. Thread-safe. A forgotten first success, for example after a restart, only causes another repetition.
 */
public final class RepeatedXaCalls extends ForwardingParticipants {

    /** Entries of settled transactions are never removed, so the oldest ones are evicted. */
    private static final int MAX_REMEMBERED = 100_000;

    private record BranchKey(String gid, String branchId) {}

    private final long delayMillis;
    private final LongSupplier nanoClock;
    private final LinkedHashMap<BranchKey, Long> firstSuccessNanos = new LinkedHashMap<>();

    RepeatedXaCalls(Participants next, long delayMillis, LongSupplier nanoClock) {
        super(next);
        this.nanoClock = nanoClock;
        this.delayMillis = delayMillis;
    }

    /** Returns {@code next} itself if the delay is 0. */
    public static Participants around(Participants next, long delayMillis) {
        return delayMillis == 0 ? next : new RepeatedXaCalls(next, delayMillis, System::nanoTime);
    }

    @Override
    public void call(Call call, Consumer<Result> whenDone) {
        next.call(call, repeatingXa(call, whenDone));
    }

    @Override
    public void callFor(Transaction transaction, Call call, Consumer<Result> whenDone) {
        next.callFor(transaction, call, repeatingXa(call, whenDone));
    }

    private Consumer<Result> repeatingXa(Call call, Consumer<Result> whenDone) {
        if (!call.wire().equals(Attributes.XA)) {
            return whenDone;
        }
        long startNanos = nanoClock.getAsLong();
        return result -> whenDone.accept(
                result instanceof Result.Success
                        && !isRepetition(new BranchKey(call.gid(), call.branchId()), startNanos)
                                ? new Result.Ongoing("the call is repeated once", delayMillis)
                                : result);
    }

    private synchronized boolean isRepetition(BranchKey branch, long startNanos) {
        Long first = firstSuccessNanos.putIfAbsent(branch, nanoClock.getAsLong());
        if (first != null && startNanos - first >= TimeUnit.MILLISECONDS.toNanos(delayMillis)) {
            firstSuccessNanos.remove(branch);
            return true;
        }
        if (firstSuccessNanos.size() > MAX_REMEMBERED) {
            firstSuccessNanos.pollFirstEntry();
        }
        return false;
    }
}
