package io.holdfast.engine;

import io.holdfast.core.Core;
import io.holdfast.core.Finished;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator.ListQuery;
import io.holdfast.engine.Coordinator.Page;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One page of a list: first the transactions of the core, in the order of creation, then those that only the archive
 * has, in the order of finishing. Backwards, each part starts with its newest. A transaction that leaves the core
 * between two pages may be listed twice, but is never missed. Each page reads a bounded number of transactions, so that
 * a rare filter blocks no other query. Not thread-safe.
 */
final class Listing {

    private static final int MAX_VISITED = 20_000;
    private static final String ARCHIVE = "f";
    private static final Pattern POSITION = Pattern.compile("0|[1-9][0-9]{0,17}");
    /** The archive can only be read forwards, so a backward list reads windows of this size. */
    private static final int WINDOW = 1_024;

    private final ListQuery query;
    private final List<Transaction> found = new ArrayList<>();
    private final List<Long> ordinals = new ArrayList<>();
    private int visited;
    private String nextCursor = "";

    Listing(ListQuery query) {
        this.query = query;
    }

    /**
     * Whether a page of this coordinator can have ended at the cursor. The upper limits are replicated counters that never decrease, so a
     * cursor stays valid after a restart, a leader change and the expiry of its transaction.
     */
    boolean hasValidCursor(Core core) {
        if (query.cursor().isEmpty()) {
            return true;
        }
        if (!POSITION.matcher(digits()).matches()) {
            return false;
        }
        long position = position(0);
        return isInArchive()
                ? core.finishedOrdinals() > 0 && position <= core.finishedOrdinals()
                : position > 0 && position < core.createdOrdinals();
    }

    /** Whether the cursor points into the archive. */
    boolean isInArchive() {
        return query.cursor().startsWith(ARCHIVE);
    }

    String businessKey() {
        return query.businessKey();
    }

    private Page page() {
        return new Page(found, nextCursor, Collections.nCopies(found.size(), List.of()), ordinals);
    }

    /** The page of a query for a business key: the transaction that has it, if it matches the other filters. */
    Page ofKey(@Nullable Transaction ofKey, long ordinal) {
        if (ofKey != null) {
            look(ofKey, ordinal);
        }
        return page();
    }

    /** A page of the transactions in the core. It may be short or empty and still have a next one. */
    Page of(Core core) {
        if (query.backwards()) {
            core.forEachBackwards(position(Long.MAX_VALUE),
                    (ordinal, transaction) -> visit(ordinal, transaction, ordinal + 1));
        } else {
            core.forEach(position(0),
                    (ordinal, transaction) -> visit(ordinal, transaction, ordinal));
        }
        long leftTheCore = core.finishedOrdinals() - core.finishedKept();
        if (nextCursor.isEmpty() && leftTheCore > 0 && mayBeFinished()) {
            nextCursor = ARCHIVE + (query.backwards() ? leftTheCore : 0);
        }
        return page();
    }

    private boolean visit(long ordinal, Transaction transaction, long cursor) {
        if (isFull()) {
            nextCursor = Long.toString(cursor);
            return false;
        }
        look(transaction, ordinal);
        return true;
    }

    /**
     * A page of transactions that have left the core.
     *
     * @param before the first position, in the order of finishing, that is still in the core
     */
    Page of(Store store, long before) throws StorageException {
        long position = position(0);
        if (query.backwards()) {
            backwards(store, Math.min(before, position));
            return page();
        }
        store.scan(position, finished -> {
            if (finished.finishedOrdinal() >= before) {
                return false;
            }
            if (isFull()) {
                nextCursor = ARCHIVE + finished.finishedOrdinal();
                return false;
            }
            look(finished.transaction(), finished.ordinal());
            return true;
        });
        return page();
    }

    private void backwards(Store store, long before) throws StorageException {
        long first = next(store, 0);
        long end = before;
        while (end > first) {
            long from = Math.max(first, end - WINDOW);
            List<Finished> window = window(store, from, end);
            for (Finished finished : window.reversed()) {
                if (isFull()) {
                    nextCursor = ARCHIVE + (finished.finishedOrdinal() + 1);
                    return;
                }
                look(finished.transaction(), finished.ordinal());
            }
            end = window.isEmpty() ? last(store, first, from) + 1 : from;
        }
    }

    /** The first position from {@code from} on that has not expired; {@link Long#MAX_VALUE} for none. */
    private static long next(Store store, long from) throws StorageException {
        long[] next = {Long.MAX_VALUE};
        store.scan(from, finished -> {
            next[0] = finished.finishedOrdinal();
            return false;
        });
        return next[0];
    }

    /** The last position before {@code end} that has not expired, even behind a wide gap. {@code first} exists. */
    private static long last(Store store, long first, long end) throws StorageException {
        long there = first;
        long nothingFrom = end;
        while (nothingFrom - there > 1) {
            long middle = there + (nothingFrom - there) / 2;
            long next = next(store, middle);
            if (next < end) {
                there = next;
            } else {
                nothingFrom = middle;
            }
        }
        return there;
    }

    private static List<Finished> window(Store store, long from, long end) throws StorageException {
        List<Finished> window = new ArrayList<>();
        store.scan(from, finished -> finished.finishedOrdinal() < end && window.add(finished));
        return window;
    }

    private boolean isFull() {
        return found.size() == query.limit() || visited == MAX_VISITED;
    }

    private void look(Transaction transaction, long ordinal) {
        visited++;
        if (matches(transaction)) {
            found.add(transaction);
            ordinals.add(ordinal);
        }
    }

    private boolean mayBeFinished() {
        return query.states().isEmpty() || query.states().stream().anyMatch(state -> state.isFinished());
    }

    private boolean matches(Transaction transaction) {
        long created = transaction.terms().createdWallMillis();
        return (query.states().isEmpty() || query.states().contains(transaction.state()))
                && transaction.gid().startsWith(query.gidPrefix())
                && (query.mode() == null || query.mode() == transaction.mode())
                && (query.kind() == null || query.kind() == transaction.kind())
                && (query.needsAttention() == null || query.needsAttention() == transaction.needsAttention())
                && (query.paused() == null || query.paused() == transaction.isPaused())
                && (query.createdFromWallMillis() == 0 || created >= query.createdFromWallMillis())
                && (query.createdToWallMillis() == 0 || created <= query.createdToWallMillis());
    }

    private long position(long ofFirstPage) {
        return query.cursor().isEmpty() ? ofFirstPage : Long.parseLong(digits());
    }

    private String digits() {
        return query.cursor().substring(isInArchive() ? ARCHIVE.length() : 0);
    }
}
