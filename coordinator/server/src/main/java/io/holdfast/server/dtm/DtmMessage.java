package io.holdfast.server.dtm;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import io.holdfast.api.Decision;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.core.Attributes;
import io.holdfast.core.Attributes.Header;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Command;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.SagaOrder;
import io.holdfast.core.Transaction;
import io.holdfast.server.http.Answers;
import io.holdfast.server.participant.AddressGuard;
import io.holdfast.server.participant.HttpParticipants;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Two-phase message: prepare stores it, submit sends it, abort forgets it. The core runs it as a TCC whose branches have a Confirm only, one
 * after the other. {@link PreparedCalls} asks about those that are not submitted.
 */
final class DtmMessage {

    private static final String MSG = "msg";
    /** The core cancels a TCC at its deadline. For a message the check decides, however long that takes. */
    private static final long NO_DEADLINE_MILLIS = 366L * 86_400_000;
    private static final long MOST_DELAY_SECONDS = 366L * 86_400;

    private final AddressGuard guard;
    private final int maxBranches;
    private final PreparedTransactions prepared;
    private final DtmTopics topics;

    DtmMessage(AddressGuard guard, int maxBranches, PreparedTransactions prepared, DtmTopics topics) {
        this.guard = guard;
        this.prepared = prepared;
        this.topics = topics;
        this.maxBranches = maxBranches;
    }

    private Command.Begin begin(DtmRequest request) throws DtmProblem {
        DtmOptions options = DtmOptions.of(Mode.TCC, request);
        List<BranchSpec> steps = DtmBranches.message(request.body(), maxBranches).stream().map(request::branch)
                .toList();
        Attributes attributes = DtmPrepared.attributes(Attributes.MESSAGE, request, options.attributes(),
                options.deadlineMillis());
        // Reads it now, so that a wrong one is refused before anything is stored.
        delaySeconds(attributes.customData());
        return new Command.Begin(DtmIds.newGid(request.body()), Mode.TCC, NO_DEADLINE_MILLIS, options.policy(),
                request.body().flag("concurrent") ? SagaOrder.SEQUENTIAL : SagaOrder.chain(steps.size()), attributes,
                steps);
    }

    /** Stores the message unless it is there. */
    private CompletableFuture<Reply> store(DtmRequest request, Command.Begin begin) {
        if (begin.branches().stream().noneMatch(DtmTopics::isNamedBy)) {
            return storeChecked(request, begin);
        }
        // What is there keeps the subscribers that it began with, even if the topic is gone.
        return DtmStored.find(request.coordinator(), begin.gid()).thenCompose(stored -> stored != null
                ? CompletableFuture.completedFuture(new Reply.Done(stored, false))
                : topics.branches(request.coordinator(), begin.branches())
                        .thenCompose(branches -> storeChecked(request, withBranches(request, begin, branches))));
    }

    /**
     * The subscribers of a topic are called at the same time, so that one that is down does not delay the others. The next step waits for
     * all of them.
     *
     * @param branches by step
     */
    private static Command.Begin withBranches(DtmRequest request, Command.Begin begin,
            List<List<BranchSpec>> branches) {
        List<BranchSpec> all = new ArrayList<>();
        List<List<Integer>> order = new ArrayList<>();
        List<Integer> before = List.of();
        for (List<BranchSpec> ofStep : branches) {
            List<Integer> indexes = new ArrayList<>();
            for (BranchSpec branch : ofStep) {
                indexes.add(all.size());
                all.add(request.branch(branch));
                order.add(before);
            }
            before = indexes;
        }
        return new Command.Begin(begin.gid(), begin.mode(), begin.deadlineMillis(), begin.policy(),
                begin.order().concurrent() ? new SagaOrder(true, order) : begin.order(), begin.attributes(), all);
    }

    /** The address that is asked later has to be allowed too. */
    private CompletableFuture<Reply> storeChecked(DtmRequest request, Command.Begin begin) {
        List<BranchSpec> called = new ArrayList<>(begin.branches());
        called.add(new BranchSpec("00", begin.attributes().label(DtmPrepared.QUERY_PREPARED), "", Payload.EMPTY));
        return guard.check(begin.gid(), called).thenCompose(rejected -> rejected == null
                ? request.coordinator().submit(begin)
                : CompletableFuture.completedFuture(Reply.refused(rejected.code(), rejected.getMessage() + "", null)));
    }

    CompletableFuture<AggregatedHttpResponse> prepare(DtmRequest request) throws DtmProblem {
        Command.Begin begin = begin(request);
        return store(request, begin).thenApply(reply -> switch (reply.ofTransaction()) {
            case Reply.Done done -> {
                Transaction stored = done.transaction();
                if (!isPrepared(stored)) {
                    yield DtmAnswers.cannotPrepare(stored, MSG);
                }
                prepared.found(stored.gid(), DtmPrepared.callAfterMillis(begin.attributes()));
                yield DtmAnswers.success();
            }
            case Reply.Refused refused -> refused.transaction() == null
                    ? DtmAnswers.refused(refused)
                    : DtmAnswers.cannotPrepare(refused.transaction(), MSG);
        });
    }

    private static boolean isPrepared(Transaction stored) {
        return stored.terms().attributes().isMessage() && stored.state() == State.TRYING;
    }

    private static boolean isSent(Transaction stored) {
        return stored.terms().attributes().isMessage() && stored.state() == State.CONFIRMED;
    }

    private static boolean isBeingSent(Transaction stored) {
        return stored.terms().attributes().isMessage() && stored.state() == State.CONFIRMING;
    }

    private static AggregatedHttpResponse refused(Reply.Refused refused) {
        Transaction inTheWay = refused.transaction();
        return inTheWay == null ? DtmAnswers.refused(refused) : DtmAnswers.cannotSubmit(inTheWay, MSG);
    }

    CompletableFuture<AggregatedHttpResponse> submit(DtmRequest request) throws DtmProblem {
        Command.Begin begin = begin(request);
        Command.CallChanges calls = DtmOptions.atSubmit(request.body());
        long patience = DtmOptions.patienceMillis(request.body());
        return store(request, begin).thenCompose(reply -> switch (reply.ofTransaction()) {
            case Reply.Done done -> {
                Transaction stored = done.transaction();
                if (isSent(stored)) {
                    // A check was faster than its sender.
                    yield CompletableFuture.completedFuture(DtmAnswers.success());
                }
                if (!isPrepared(stored) && !isBeingSent(stored)) {
                    yield CompletableFuture.completedFuture(DtmAnswers.cannotSubmit(stored, MSG));
                }
                prepared.forget(stored.gid());
                yield request.coordinator()
                        .submit(send(stored, begin.attributes().customData(), calls))
                        .thenCompose(sent -> sent(request, sent, patience));
            }
            case Reply.Refused refused -> CompletableFuture.completedFuture(refused(refused));
        });
    }

    private static CompletableFuture<AggregatedHttpResponse> sent(DtmRequest request, Reply reply, long patience) {
        return switch (reply.ofTransaction()) {
            case Reply.Done done -> done.transaction().terms().attributes().waitResult()
                    ? DtmWait.forSaga(request.coordinator(), done.transaction(), patience)
                    : CompletableFuture.completedFuture(DtmAnswers.success());
            case Reply.Refused refused -> CompletableFuture.completedFuture(refused(refused));
        };
    }

    /** The decision that sends a message, at once or after its delay, which counts from its beginning. */
    static Command.Decide send(Transaction message, String customData, Command.CallChanges calls) {
        List<Header> headers = new ArrayList<>(calls.headers().isEmpty()
                ? message.terms().attributes().headers()
                : calls.headers());
        long delay;
        try {
            delay = delaySeconds(customData);
        } catch (DtmProblem e) {
            throw new IllegalStateException("it was checked before it was stored", e);
        }
        if (delay > 0) {
            headers.add(new Header(HttpParticipants.DUE_HEADER,
                    Long.toString(message.terms().createdWallMillis() + delay * 1_000)));
        }
        return new Command.Decide(message.gid(), Decision.CONFIRM, "", List.of(),
                new Command.CallChanges(calls.requestTimeoutMillis(), calls.retryMillis(), headers));
    }

    private static long delaySeconds(String customData) throws DtmProblem {
        JsonNode delay = customData.isEmpty() ? null : parsed(customData);
        if (delay == null || delay.isMissingNode() || delay.isNull()) {
            return 0;
        }
        if (!delay.isIntegralNumber() || !delay.canConvertToLong() || delay.asLong() < 0
                || delay.asLong() > MOST_DELAY_SECONDS) {
            throw DtmProblem.field("custom_data.delay", delay.toString(), "0 to " + MOST_DELAY_SECONDS + " seconds");
        }
        return delay.asLong();
    }

    /** The delay in it; null if it is the text of another program. */
    private static @Nullable JsonNode parsed(String customData) {
        try {
            return Answers.JSON.readTree(customData).path("delay");
        } catch (JsonProcessingException e) {
            return null;
        }
    }
}
