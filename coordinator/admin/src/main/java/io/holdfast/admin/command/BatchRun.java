package io.holdfast.admin.command;

import io.holdfast.admin.notice.Notice;
import io.holdfast.admin.notice.Notices;
import io.holdfast.admission.access.Session;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.State;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Command.OperatorAction;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Coordinator.ListQuery;
import io.holdfast.engine.Coordinator.Page;
import io.holdfast.engine.Coordinator.TransactionView;
import io.holdfast.engine.TransactionType;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.engine.operations.Bounds;
import io.holdfast.engine.operations.OperatorCommand;
import io.holdfast.runtime.call.CommandLog;
import io.holdfast.seata.translation.Incident;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One run of a {@link BatchCommand}: collects the matching transactions page by page, then submits the command. */
public final class BatchRun {

    /** Limits the pages of one run: each page looks at a limited number of transactions, and a run must end. */
    private static final int MAX_PAGES = 100;

    private final Session session;
    private final Coordinator coordinator;
    private final BatchCommand batch;
    private final List<String> gids = new ArrayList<>();
    private final Set<String> suggestedTargets = new TreeSet<>();
    private final List<BatchCommand.Refusal> excluded = new ArrayList<>();
    private final Consequences consequences;
    private final Notices notices = new Notices();
    private final Set<String> alreadyPaused = new HashSet<>();
    private int pages;
    private boolean skippedPaused;
    private boolean skippedPausedWithoutError;

    public BatchRun(Session session, Coordinator coordinator, BatchCommand batch, Consequences consequences) {
        this.consequences = consequences;
        this.session = session;
        this.coordinator = coordinator;
        this.batch = batch;
    }

    public CompletableFuture<BatchCommand.Result> run() {
        CompletableFuture<String> selected = switch (batch.selection()) {
            case BatchCommand.Gids named -> lookUp(named.gids()).thenApply(done -> "");
            case BatchCommand.Filter filter -> collect(filter, batch.cursor()).thenApply(nextCursor -> {
                rejectIncompleteTarget(nextCursor);
                rejectUnknownErrors(filter);
                filter.calls().describeLimits(false, gids.isEmpty() && batch.cursor().isEmpty(), notices);
                notices.addIf(filter.kind() == TransactionKind.WORKFLOW || filter.type() == TransactionType.WORKFLOW,
                        Notice.Type.ONLY_DTM_WORKFLOWS);
                return nextCursor;
            });
        };
        return selected.thenCompose(nextCursor -> batch.dryRun()
                ? CompletableFuture.completedFuture(result(nextCursor, 0, List.of()))
                : submit(nextCursor));
    }

    private CompletableFuture<Void> lookUp(List<String> named) {
        // The list confirms that this node is current. Unlike find, peek then loads no payloads.
        return coordinator.list(ListQuery.unfinished("", 1)).thenCompose(current -> {
            List<CompletableFuture<Optional<Transaction>>> found = named.stream().map(this::lookUp).toList();
            return CompletableFuture.allOf(found.toArray(CompletableFuture[]::new)).thenRun(() -> {
                for (int i = 0; i < named.size(); i++) {
                    select(named.get(i), found.get(i).join().orElse(null));
                }
            });
        });
    }

    private CompletableFuture<Optional<Transaction>> lookUp(String gid) {
        return coordinator.peek(gid).thenCompose(inMemory -> inMemory != null
                ? CompletableFuture.completedFuture(Optional.of(inMemory))
                : coordinator.find(gid).thenApply(view -> Optional.ofNullable(view).map(TransactionView::transaction)));
    }

    private void select(String gid, @Nullable Transaction transaction) {
        if (transaction == null) {
            exclude(gid, ErrorCode.NOT_FOUND, "no transaction has this gid");
        } else if (transaction.state().isFinished()) {
            exclude(gid, ErrorCode.WRONG_STATE, "the transaction is finished: state " + transaction.state());
            if (transaction.state() != State.CONFIRMED) {
                notices.add(transaction.state() == State.CANCELLED
                        ? Notice.Type.ENDED_CANCELLED
                        : Notice.Type.ENDED_SETTLED, gid);
            }
        } else if (!isEligible(transaction)) {
            exclude(gid, ErrorCode.WRONG_STATE,
                    "a decided or prepared transaction or a message cannot be cancelled: state " + transaction.state());
        } else {
            refusal(transaction)
                    .ifPresentOrElse(message -> exclude(gid, ErrorCode.WRONG_STATE, message),
                            () -> include(transaction));
        }
    }

    private Optional<String> refusal(Transaction transaction) {
        OperatorAction action = batch.command().action();
        if (action == OperatorAction.SETTLE && Incident.of(transaction).equals(Optional.of(Incident.RESTORED_BACKUP))) {
            return Optional.of("settling this incident resumes Seata's protocol after a restore; settle it on its own");
        }
        return consequences.refusal(action, transaction);
    }

    private void include(Transaction transaction) {
        OperatorAction action = batch.command().action();
        gids.add(transaction.gid());
        boolean selectsPaused = batch.selection() instanceof BatchCommand.Filter filter
                && Boolean.TRUE.equals(filter.paused());
        if (action == OperatorAction.PAUSE && !transaction.paused().isEmpty() && !selectsPaused) {
            alreadyPaused.add(transaction.gid());
            notices.add(Notice.Type.KEEPS_PAUSE, transaction.gid());
        } else {
            // The warnings of cancel and settle list every branch, so clients read them from each transaction.
            consequences.of(action, transaction).stream()
                    .filter(notice -> !OperatorCommand.isIrreversible(action)
                            || notice.severity() == Notice.Severity.INFO)
                    .forEach(notice -> report(notice, transaction.gid()));
        }
    }

    private void report(Notice notice, String gid) {
        boolean describesCommand = switch (notice.type()) {
            case CALLS_NOW, CALLS_CONTINUE, CALLS_IN_PROGRESS, CALLS_STOP, CHILDREN_CONTINUE, IRREVERSIBLE,
                    RELEASES_HOLD ->
                true;
            case STAYS_PAUSED -> batch.command().action() == OperatorAction.PAUSE;
            default -> false;
        };
        if (describesCommand) {
            notices.add(notice.type());
        } else if (notice.subjects().isEmpty()) {
            notices.add(notice.type(), gid);
        } else {
            notices.add(notice.type(), gid + " (" + Notices.excerpt(notice.subjects()) + ")");
        }
    }

    private boolean isEligible(Transaction transaction) {
        return batch.command().action() != OperatorAction.CANCEL || transaction.isCancellable();
    }

    private void exclude(String gid, ErrorCode code, String message) {
        excluded.add(new BatchCommand.Refusal(gid, code.wireName(), message));
    }

    /**
     * A host alone is the target of URLs without a port, so it can neither be rejected by its syntax nor stand for every port. It is a
     * mistake if a complete scan finds the host only with ports.
     */
    private void rejectIncompleteTarget(String nextCursor) {
        if (gids.isEmpty() && !suggestedTargets.isEmpty() && batch.cursor().isEmpty() && nextCursor.isEmpty()) {
            throw ApiProblem.field("filter.target", "incomplete",
                    "a full target, such as " + String.join(", ", suggestedTargets));
        }
    }

    /** A paused transaction keeps at most the type of its last error, so the filter that paused it may no longer match. */
    private void rejectUnknownErrors(BatchCommand.Filter filter) {
        boolean selectsPaused = batch.command().action() == OperatorAction.RESUME
                || Boolean.TRUE.equals(filter.paused());
        if (selectsPaused && (skippedPausedWithoutError || skippedPaused && gids.isEmpty())) {
            throw ApiProblem.field("filter.errorContains",
                    "unreliable, because pausing discards the details of the last error",
                    "paused, target or another condition instead");
        }
    }

    /** Completes with the cursor for further matches. */
    private CompletableFuture<String> collect(BatchCommand.Filter filter, String cursor) {
        return coordinator.list(filter.query(cursor, Bounds.MAX_AT_ONCE - gids.size()))
                .thenCompose(page -> take(filter, page)
                        ? collect(filter, page.nextCursor())
                        : CompletableFuture.completedFuture(page.nextCursor()));
    }

    /** Returns whether to continue. */
    private boolean take(BatchCommand.Filter filter, Page page) {
        for (int i = 0; i < page.transactions().size(); i++) {
            Transaction transaction = page.transactions().get(i);
            if (!isEligible(transaction)) {
                continue;
            }
            if (filter.matches(transaction, page.calls().get(i))) {
                refusal(transaction)
                        .ifPresentOrElse(message -> notices.add(Notice.Type.SKIPPED_UNSAFE, transaction.gid()),
                                () -> include(transaction));
            } else if (!filter.calls().errorContains().isEmpty() && transaction.isPaused()
                    && filter.calls().matchesTarget(transaction)) {
                skippedPaused = true;
                skippedPausedWithoutError |= transaction.branches().stream()
                        .allMatch(branch -> branch.lastError().isEmpty());
            } else if (!filter.calls().cause().isEmpty() && !filter.calls().target().isEmpty()
                    && filter.calls().matchesTarget(transaction)
                    && (filter.paused() == null || filter.paused() == transaction.isPaused())) {
                notices.add(Notice.Type.OTHER_ROWS, transaction.gid());
            } else {
                filter.calls().suggestTargets(transaction, suggestedTargets);
            }
        }
        return !page.nextCursor().isEmpty() && gids.size() < Bounds.MAX_AT_ONCE && ++pages < MAX_PAGES;
    }

    private CompletableFuture<BatchCommand.Result> submit(String nextCursor) {
        Integer expected = batch.confirmCount();
        if (expected != null && expected != gids.size()) {
            throw new ApiProblem(ErrorCode.WRONG_STATE, "confirmCount is " + expected + ", but " + gids.size()
                    + " transactions match now; nothing was changed, repeat the dry run", null, null);
        }
        List<String> submitted = gids.stream().filter(gid -> !alreadyPaused.contains(gid)).toList();
        List<CompletableFuture<Reply>> replies = session
                .submitAll(submitted.stream().map(batch.command()::forGid).toList());
        return CompletableFuture.allOf(replies.toArray(CompletableFuture[]::new)).thenApply(all -> {
            List<BatchCommand.Refusal> refused = new ArrayList<>();
            for (int i = 0; i < submitted.size(); i++) {
                if (replies.get(i).join() instanceof Reply.Refused no) {
                    refused.add(new BatchCommand.Refusal(submitted.get(i), no.code().wireName(), no.message()));
                }
            }
            CommandLog.done(batch.command().action(), batch.command().actor(), batch.command().reason(),
                    gids.size() - refused.size(), refused.size());
            return result(nextCursor, gids.size() - refused.size(), refused);
        });
    }

    private BatchCommand.Result result(String nextCursor, int applied, List<BatchCommand.Refusal> refused) {
        return new BatchCommand.Result(batch.dryRun(), List.copyOf(gids), nextCursor, applied,
                Stream.concat(excluded.stream(), refused.stream()).toList(), notices.toList());
    }
}
