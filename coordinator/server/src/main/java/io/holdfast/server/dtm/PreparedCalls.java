package io.holdfast.server.dtm;

import io.holdfast.api.Decision;
import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.api.State;
import io.holdfast.core.Attributes;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Command;
import io.holdfast.core.Payload;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.Coordinator.ListQuery;
import io.holdfast.engine.Coordinator.Page;
import io.holdfast.engine.Coordinator.TransactionView;
import io.holdfast.engine.Participants;
import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.dispatch.DispatchOptions;
import io.holdfast.server.participant.DtmWords;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls the clients of messages and workflows that were prepared and not submitted, because their process may have died. The sender of a
 * message is asked whether it has committed; a workflow runs again. The node that leads does it. Nothing is kept: a search finds what was
 * stored before a restart or on another node.
 */
public final class PreparedCalls implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(PreparedCalls.class);
    private static final int PAGE = 500;
    private static final long EVERY_MILLIS = 1_000;
    /** The search reads a page in each round, so that it never delays the core. */
    private static final long SEARCH_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long ANSWER_SECONDS = 10;
    /** After an outage of the clients there may be many at once. */
    private static final int MOST_AT_ONCE = 100;

    private final PreparedTransactions prepared;
    private final Coordinator coordinator;
    private final BooleanSupplier leads;
    private final Participants participants;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("prepared-calls").factory());
    /** A workflow must not run a second time beside a call that is still under way. */
    private final Set<String> underWay = ConcurrentHashMap.newKeySet();
    private String cursor = "";
    private long searchNanos = System.nanoTime();

    /** @param leads whether this node takes commands itself */
    public PreparedCalls(PreparedTransactions prepared, Coordinator coordinator, BooleanSupplier leads,
            Participants participants) {
        this.prepared = prepared;
        this.coordinator = coordinator;
        this.leads = leads;
        this.participants = participants;
    }

    public void start() {
        var unused = thread.scheduleWithFixedDelay(this::round, EVERY_MILLIS, EVERY_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Package-private for tests, which do not wait for the timer. */
    void round() {
        try {
            if (!leads.getAsBoolean()) {
                searchAgain();
                return;
            }
            search();
            for (String gid : prepared.due(MOST_AT_ONCE + underWay.size())) {
                if (underWay.size() >= MOST_AT_ONCE) {
                    return;
                }
                if (!underWay.contains(gid)) {
                    callIfPrepared(gid);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException | RuntimeException e) {
            searchAgain();
            LOG.debug("prepared transactions could not be read", e);
        }
    }

    private void searchAgain() {
        cursor = "";
        searchNanos = System.nanoTime();
    }

    private void search() throws InterruptedException, ExecutionException, TimeoutException {
        if (cursor.isEmpty()) {
            if (System.nanoTime() - searchNanos < 0) {
                return;
            }
            searchNanos = System.nanoTime() + SEARCH_EVERY_NANOS;
        }
        Page page = coordinator.list(new ListQuery(List.of(State.TRYING), Mode.TCC, "", 0, 0, cursor, PAGE))
                .get(ANSWER_SECONDS, TimeUnit.SECONDS);
        for (Transaction transaction : page.transactions()) {
            if (DtmPrepared.isCalled(transaction)) {
                // Each recorded step of a workflow shows that it runs.
                long since = transaction.terms().attributes().isWorkflow()
                        ? transaction.updatedWallMillis()
                        : transaction.terms().createdWallMillis();
                prepared.found(transaction.gid(), Math.max(0,
                        DtmPrepared.callAfterMillis(transaction.terms().attributes())
                                - (System.currentTimeMillis() - since)));
            }
        }
        cursor = page.nextCursor();
    }

    private void callIfPrepared(String gid) throws InterruptedException, ExecutionException, TimeoutException {
        TransactionView view = coordinator.find(gid).get(ANSWER_SECONDS, TimeUnit.SECONDS);
        if (view == null || view.transaction().state() != State.TRYING || !DtmPrepared.isCalled(view.transaction())) {
            prepared.forget(gid);
        } else if (view.transaction().isPaused()) {
            prepared.ongoing(gid, view.transaction().terms().policy().ongoingMillis());
        } else {
            call(view.transaction());
        }
    }

    private void call(Transaction transaction) {
        Attributes attributes = transaction.terms().attributes();
        String url = attributes.label(DtmPrepared.QUERY_PREPARED);
        if (url.isEmpty()) {
            // dtm sends a message then.
            prepared.failed(transaction.gid(), transaction.terms().policy());
            decide(transaction, true);
            return;
        }
        Payload body = Payload.EMPTY;
        String wire = attributes.wire();
        if (attributes.isWorkflow()) {
            DtmWorkflowInput input = DtmWorkflowInput.stored(attributes.customData());
            body = input.body(url);
            wire = DtmWords.workflow(input.name());
        }
        underWay.add(transaction.gid());
        participants.call(new Participants.Call(transaction.gid(), Mode.TCC, "00", Operation.TRY, url, body,
                attributes.headers(), transaction.terms().policy().requestTimeoutMillis(), attributes.traceparent(),
                wire, "0.0"), result -> answered(transaction, result));
    }

    private void answered(Transaction transaction, Result result) {
        CallPolicy policy = transaction.terms().policy();
        if (result instanceof Result.Ongoing) {
            prepared.ongoing(transaction.gid(), policy.ongoingMillis());
        } else {
            int failures = prepared.failed(transaction.gid(), policy);
            if (transaction.terms().attributes().isMessage()
                    && (result instanceof Result.Success || result instanceof Result.Failure)) {
                decide(transaction, result instanceof Result.Success);
            } else if (failures == DispatchOptions.DEFAULT.attentionAttempts()) {
                submit(new Command.AttentionNeeded(transaction.gid(), "its client was called " + failures
                        + " times and has not ended it, last: " + said(result)), transaction.gid());
            }
        }
        underWay.remove(transaction.gid());
    }

    private static String said(Result result) {
        return switch (result) {
            case Result.Success success -> "it answered success, but did not submit the end";
            case Result.Failure failure -> failure.detail();
            case Result.Ongoing ongoing -> ongoing.detail();
            case Result.Unknown unknown -> unknown.detail();
            case Result.HandedBack back -> "no worker could call it";
        };
    }

    private void decide(Transaction message, boolean isSent) {
        submit(isSent
                ? DtmMessage.send(message, message.terms().attributes().customData(), Command.CallChanges.NONE)
                : new Command.Decide(message.gid(), Decision.CANCEL, "its sender has not committed it", List.of()),
                message.gid());
    }

    private void submit(Command command, String gid) {
        var unused = coordinator.submit(command).whenComplete((reply, failure) -> {
            if (failure != null) {
                LOG.atDebug().addKeyValue("gid", gid).setCause(failure).log("called again later");
            }
        });
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
