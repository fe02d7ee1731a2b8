package io.holdfast.router;

import io.holdfast.api.Mode;
import io.holdfast.router.engine.Engine;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.engine.Finding;
import io.holdfast.router.engine.Page;
import io.holdfast.router.engine.Status;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** An engine that keeps its transactions in memory. One gid takes effect once. */
final class MemoryEngine implements Engine {

    final Map<String, Status> transactions = new ConcurrentHashMap<>();
    final AtomicBoolean isDown = new AtomicBoolean();
    final AtomicInteger orders = new AtomicInteger();
    private final boolean takesUpAgain;
    /** Whether it has forgotten what ended, as Seata does. */
    volatile boolean isForgetful;

    /** @param takesUpAgain as Holdfast does, and dtm does not */
    MemoryEngine(boolean takesUpAgain) {
        this.takesUpAgain = takesUpAgain;
    }

    /** Ends a transaction, if the gid is new. Returns how it has ended. */
    Told order(String gid, boolean isSold) {
        orders.incrementAndGet();
        if (isDown.get()) {
            throw new NotBegun(new IllegalStateException("it is down"));
        }
        Status status = transactions.putIfAbsent(gid, isSold ? Status.COMMITTED : Status.ROLLED_BACK);
        return (status == null ? isSold : status == Status.COMMITTED) ? Told.committed() : Told.rejected("sold_out");
    }

    @Override
    public Finding find(String gid) throws EngineException {
        Status status = isForgetful ? Status.UNKNOWN : transactions.getOrDefault(gid, Status.UNKNOWN);
        return new Finding(gid, status, status == Status.ROLLED_BACK ? "sold_out" : "", "");
    }

    @Override
    public Page newest(String position, int limit) {
        return new Page(List.of(), "");
    }

    @Override
    public boolean forbid(String gid, Mode mode) {
        return transactions.putIfAbsent(gid, Status.ROLLED_BACK) == null;
    }

    @Override
    public boolean provesAbsence() {
        return !isForgetful;
    }

    @Override
    public boolean takesUpAgain() {
        return takesUpAgain;
    }

    @Override
    public String url() {
        return "memory";
    }
}
