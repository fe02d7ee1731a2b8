package io.holdfast.router;

import io.holdfast.api.Mode;
import io.holdfast.router.engine.Engine;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.engine.Finding;
import io.holdfast.router.engine.Page;
import io.holdfast.router.engine.Status;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Behaves like Holdfast with TCCs, or like dtm with Sagas, and has steps between its steps. Answers get lost, and begins arrive when their
 * callers have given up.
 */
final class FaultyEngine implements Engine {

    final Map<String, Status> transactions = new ConcurrentHashMap<>();
    private final Queue<Runnable> underWay = new ConcurrentLinkedQueue<>();
    private final Mode mode;

    FaultyEngine(Mode mode) {
        this.mode = mode;
    }

    /** Carries out an order. Its caller trusts each answer that it gets, as callers do. */
    Told order(String item, String gid) {
        Steps.next();
        if (item.equals("caviar") || Steps.oneIn(8)) {
            return Told.rejected("closed_today");
        }
        Told told = mode == Mode.TCC ? tcc(gid) : saga(gid);
        Steps.next();
        return Steps.oneIn(8) ? Told.unknown() : told;
    }

    private Told tcc(String gid) {
        if (Steps.oneIn(6)) {
            underWay.add(() -> transactions.putIfAbsent(gid, Status.UNDECIDED));
            throw new NotBegun(new IllegalStateException("no answer in time"));
        }
        transactions.putIfAbsent(gid, Status.UNDECIDED);
        Steps.next();
        return told(end(gid));
    }

    /** dtm says 409 while it runs, and to a second begin, also when the first one has succeeded. */
    private Told saga(String gid) {
        if (Steps.oneIn(6)) {
            underWay.add(() -> transactions.putIfAbsent(gid, Status.UNDECIDED));
            return Told.unknown();
        }
        if (transactions.putIfAbsent(gid, Status.UNDECIDED) != null) {
            return Told.rejected("conflict");
        }
        Steps.next();
        if (Steps.oneIn(6)) {
            return Told.rejected("ongoing");
        }
        return told(end(gid));
    }

    private static Told told(Status status) {
        return status == Status.COMMITTED ? Told.committed() : Told.rejected("sold_out");
    }

    /** The first decision stands. */
    private Status end(String gid) {
        Status wanted = ThreadLocalRandom.current().nextInt(3) == 0 ? Status.ROLLED_BACK : Status.COMMITTED;
        return transactions.merge(gid, wanted, (present, next) -> present == Status.UNDECIDED ? next : present);
    }

    /** What was under way arrives. A TCC without a caller is cancelled, and a Saga goes on alone. */
    void passTime() {
        for (Runnable late = underWay.poll(); late != null; late = underWay.poll()) {
            late.run();
        }
        transactions.forEach((gid, status) -> {
            if (status == Status.UNDECIDED) {
                if (mode == Mode.TCC) {
                    transactions.replace(gid, Status.UNDECIDED, Status.ROLLED_BACK);
                } else {
                    end(gid);
                }
            }
        });
    }

    @Override
    public Finding find(String gid) throws EngineException {
        Steps.next();
        Finding found = new Finding(gid, transactions.getOrDefault(gid, Status.UNKNOWN), "", "");
        Steps.next();
        return found;
    }

    @Override
    public Page newest(String position, int limit) {
        return new Page(List.of(), "");
    }

    @Override
    public boolean forbid(String gid, Mode flow) {
        Steps.next();
        return transactions.putIfAbsent(gid, Status.ROLLED_BACK) == null;
    }

    @Override
    public boolean provesAbsence() {
        return true;
    }

    @Override
    public boolean takesUpAgain() {
        return mode == Mode.TCC;
    }

    @Override
    public String url() {
        return "memory";
    }
}
