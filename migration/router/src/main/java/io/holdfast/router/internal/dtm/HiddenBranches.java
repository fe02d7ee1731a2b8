package io.holdfast.router.internal.dtm;

import io.holdfast.router.engine.EngineException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * On BoltDB, dtm stores a branch under its gid followed by three digits, and stops reading at the first branch of another gid. The gids
 * {@code order-10} and {@code order-1-pay} therefore hide branches of {@code order-1}, from dtm itself and from its {@code query}.
 */
public record HiddenBranches(DtmClient dtm) {

    /** Gids that can hide a branch sort directly after the gid. */
    private static final int SUCCESSORS = 100;

    /** Returns a gid because of which dtm may have omitted branches from its response. */
    public Optional<String> hidingGid(DtmDetails found) throws EngineException {
        return found.hasAllSteps() ? Optional.empty() : hiding(found).map(DtmTransaction::gid).findFirst();
    }

    /** Returns a gid that had hidden branches of a finished transaction by the time that dtm read them. */
    public Optional<String> causeOfSkippedCalls(DtmDetails found) throws EngineException {
        DtmTransaction transaction = found.transaction();
        if (transaction.finishTime().isEmpty() || !mayHaveReadTooFew(transaction, found.branches().size())) {
            return Optional.empty();
        }
        Instant finished = time(transaction.finishTime());
        return hiding(found).filter(other -> time(other.createTime()).isBefore(finished)).map(DtmTransaction::gid)
                .findFirst();
    }

    private static boolean mayHaveReadTooFew(DtmTransaction transaction, int rows) {
        int steps = transaction.steps().size();
        return switch (transaction.transType()) {
            case "tcc", "xa" -> rows == 0 || rows % 2 == 1;
            case "saga" -> rows < 2 * steps && mayHaveBeenRetried(transaction);
            case "msg" -> rows < steps && transaction.status().equals("succeed")
                    && (!transaction.queryPrepared().isEmpty() || mayHaveBeenRetried(transaction));
            default -> false;
        };
    }

    /** The first pass uses the steps of the request. The shortest retry interval is one second, and every retry sets wait_result. */
    private static boolean mayHaveBeenRetried(DtmTransaction transaction) {
        return transaction.waitResult()
                && Duration.between(time(transaction.createTime()), time(transaction.finishTime())).toSeconds() > 0;
    }

    private static Instant time(String text) {
        return text.isEmpty() ? Instant.EPOCH : OffsetDateTime.parse(text).toInstant();
    }

    private Stream<DtmTransaction> hiding(DtmDetails found) throws EngineException {
        if (!isBoltDb()) {
            return Stream.empty();
        }
        String gid = found.transaction().gid();
        String firstHidden = key(gid, found.branches().size());
        return dtm.list(gid, SUCCESSORS).transactions().stream()
                .filter(other -> key(other.gid(), 0).compareTo(firstHidden) < 0);
    }

    private static String key(String gid, int row) {
        return gid + String.format(Locale.ROOT, "%03d", row);
    }

    /** Only BoltDB uses a gid as the position in a list. SQL uses the row ID, which a numeric gid can equal. */
    private boolean isBoltDb() throws EngineException {
        DtmClient.Page page = dtm.list("", 1);
        return page.transactions().stream()
                .anyMatch(first -> first.gid().equals(page.nextPosition()) && first.rowId() <= 0);
    }
}
