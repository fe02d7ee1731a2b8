package io.holdfast.dtm.transaction;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Attributes;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Callback;
import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Reply;
import io.holdfast.core.SagaOrder;
import io.holdfast.core.Transaction;
import io.holdfast.dtm.format.DtmAnswers;
import io.holdfast.dtm.format.DtmBranches;
import io.holdfast.dtm.format.DtmHeaders;
import io.holdfast.dtm.format.DtmOptions;
import io.holdfast.dtm.format.DtmRequest;
import io.holdfast.dtm.format.DtmResult;
import io.holdfast.dtm.format.TransType;
import io.holdfast.dtm.store.DtmBegins;
import io.holdfast.dtm.store.DtmCallOrder;
import io.holdfast.dtm.store.DtmGidExpiry;
import io.holdfast.dtm.store.DtmStored;
import io.holdfast.protocol.Answers;
import io.holdfast.protocol.dtm.CallOrder;
import io.holdfast.protocol.dtm.DtmIds;
import io.holdfast.protocol.dtm.DtmProblem;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Two-phase messages: prepare stores a message, and submit sends it. If neither submit nor abort follows, the engine calls the sender back. */
final class DtmMessage {

    private static final long MAX_DELAY_SECONDS = 366L * 86_400;

    private final DtmBegins begins;
    private final int maxBranches;

    private final DtmTopics topics;
    private final DtmCallOrder callOrder;

    DtmMessage(DtmBegins begins, int maxBranches, DtmTopics topics, DtmCallOrder callOrder) {
        this.callOrder = callOrder;
        this.begins = begins;

        this.topics = topics;
        this.maxBranches = maxBranches;
    }

    private Command.Begin begin(DtmRequest request) throws DtmProblem {
        DtmOptions options = DtmOptions.of(Mode.TCC, request);
        List<BranchSpec> steps = DtmBranches.message(request.body(), maxBranches).stream().map(request::branch)
                .toList();
        KindTerms terms = new KindTerms.Message(
                new Callback(request.address(request.queryPrepared()), options.deadlineMillis()),
                delaySeconds(options.attributes().customData()) * 1_000, MessageContent.fingerprint(steps), 0);
        return new Command.Begin(DtmIds.newGid(request.body()), Mode.TCC, 0, options.policy(),
                request.body().flag("concurrent") ? SagaOrder.PARALLEL : SagaOrder.chain(steps.size()),
                options.attributes().over(Attributes.MESSAGE), steps).as(terms);
    }

    private static KindTerms.Message terms(Command.Begin begin) {
        return (KindTerms.Message) begin.kindTerms();
    }

    /** Stores the message, or finds it. If another message has its gid, the reply is a {@link ErrorCode#BRANCH_CONFLICT}. */
    private CompletableFuture<Reply> store(DtmRequest request, Command.Begin begin) {
        return (begin.branches().stream().anyMatch(DtmTopics::isNamedBy)
                ? storeForTopics(request, begin).thenCompose(reply -> DtmGidExpiry.check(request.coordinator(), reply))
                : begins.begin(request, begin))
                .thenApply(reply -> reply instanceof Reply.Done done && !done.changed()
                        && !MessageContent.matches(done.transaction(), begin)
                                ? otherContent(done.transaction())
                                : reply);
    }

    private static Reply otherContent(Transaction stored) {
        return Reply.refused(
                TransType.of(stored) == TransType.MSG ? ErrorCode.BRANCH_CONFLICT : ErrorCode.MODE_CONFLICT,
                "the gid is in use", stored);
    }

    /** A stored message keeps its subscribers, even if the topic has been deleted. */
    private CompletableFuture<Reply> storeForTopics(DtmRequest request, Command.Begin begin) {
        return DtmStored.find(request.coordinator(), begin.gid()).thenCompose(stored -> {
            if (stored == null) {
                return resolved(request, begin).thenCompose(resolved -> begins.begin(request, resolved));
            }
            if (TransType.of(stored) != TransType.MSG) {
                return completedFuture(otherContent(stored));
            }
            return MessageContent.fingerprint(stored.terms().kindTerms()) != 0 || !MessageContent.matches(stored, begin)
                    ? completedFuture(new Reply.Done(stored, false))
                    : resolved(request, begin).handle(
                            (resolved, failure) -> compareSubscribers(stored, failure == null ? resolved : null));
        });
    }

    /**
    * Without a fingerprint, only the subscribers show whether a request names the same topics. They may have changed since, so a
    * difference proves neither that it is a retry nor that it is another message.
    *
    * @param resolved null if a topic cannot be resolved
    */
    private static Reply compareSubscribers(Transaction stored, Command.@Nullable Begin resolved) {
        Predicate<BranchSpec> isReached = wanted -> stored.branches().stream().anyMatch(
                branch -> branch.forwardUrl().equals(wanted.forwardUrl()) && branch.hasPayload(wanted.payload()));
        boolean isSame = stored.isPrepared()
                ? resolved == null || resolved.branches().stream().anyMatch(isReached)
                : resolved != null && resolved.branches().stream().allMatch(isReached);
        return isSame
                ? new Reply.Done(stored, false)
                : Reply.refused(ErrorCode.UNKNOWN_OUTCOME, "message " + stored.gid()
                        + " was stored by an earlier version, with other subscribers than its topics have now. Query it before you send it under another gid",
                        null);
    }

    private CompletableFuture<Command.Begin> resolved(DtmRequest request, Command.Begin begin) {
        return topics.branches(request.coordinator(), begin.branches())
                .thenCombine(callOrder.of(request), (branches, calls) -> withBranches(request, begin, branches, calls));
    }

    /**
     * With parallel calls, the subscribers of a topic are called at the same time, and the next step waits for all of them.
     *
     * @param branches by step
     */
    private static Command.Begin withBranches(DtmRequest request, Command.Begin begin, List<List<BranchSpec>> branches,
            CallOrder calls) {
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
        SagaOrder graph = calls == CallOrder.SEQUENTIAL
                ? SagaOrder.chain(all.size())
                : new SagaOrder(true, order);
        return new Command.Begin(begin.gid(), begin.mode(), begin.deadlineMillis(), begin.policy(),
                begin.order().equals(SagaOrder.PARALLEL) ? begin.order() : graph,
                begin.attributes(), all).as(begin.kindTerms());
    }

    CompletableFuture<DtmResult> prepare(DtmRequest request) throws DtmProblem {
        DtmIds.requireWhole(request.body());
        Command.Begin begin = begin(request);
        return store(request, begin).thenApply(reply -> switch (reply.ofTransaction()) {
            case Reply.Done done when !done.changed() && done.transaction().isPrepared()
                    && !MessageContent.isPreparedAs(done.transaction(), begin) ->
                DtmAnswers.taken(done.transaction());
            case Reply.Done done -> done.transaction().isPrepared()
                    ? DtmAnswers.success()
                    : DtmAnswers.cannotPrepare(done.transaction(), TransType.MSG);
            case Reply.Refused refused -> refused(refused, DtmAnswers::cannotPrepare);
        });
    }

    private static DtmResult refused(Reply.Refused refused, BiFunction<Transaction, TransType, DtmResult> conflict) {
        return DtmAnswers.refused(refused,
                stored -> refused.code() == ErrorCode.BRANCH_CONFLICT && !stored.state().isFinished()
                        ? DtmAnswers.taken(stored)
                        : conflict.apply(stored, TransType.MSG));
    }

    /** Also succeeds if the callback has already sent the message. */
    CompletableFuture<DtmResult> submit(DtmRequest request) throws DtmProblem {
        Command.Begin begin = begin(request);
        Command.CallChanges calls = DtmOptions.atSubmit(request);
        long timeoutMillis = DtmOptions.patienceMillis(request.body());
        return store(request, begin)
                .thenCompose(stored -> stored instanceof Reply.Done done
                        ? send(request, begin, done.transaction(), calls)
                        : completedFuture(stored))
                .thenCompose(reply -> switch (reply.ofTransaction()) {
                    case Reply.Done done ->
                        sent(request, begin, done.transaction(), timeoutMillis);
                    case Reply.Refused refused -> {
                        LateReports.refusedSubmit(refused);
                        yield completedFuture(refused(refused, DtmAnswers::cannotSubmit));
                    }
                });
    }

    /** A message that was already sent with other options is not the one that this request describes. */
    private static CompletableFuture<Reply> send(DtmRequest request, Command.Begin begin, Transaction message,
            Command.CallChanges calls) {
        long delayMillis = terms(begin).delayMillis();
        long preparedDelay = message.terms().kindTerms() instanceof KindTerms.Message prepared
                ? prepared.delayMillis()
                : 0;
        Command send = Command.Resolve.confirm(message.gid(), TransactionKind.MESSAGE,
                DtmHeaders.keepingContent(calls, message),
                delayMillis > 0 ? delayMillis : preparedDelay);
        return request.coordinator().submit(send).thenApply(reply -> reply instanceof Reply.Done done && !done.changed()
                && !MessageContent.isSubmittedAs(done.transaction(), begin)
                        ? otherContent(done.transaction())
                        : reply);
    }

    private static CompletableFuture<DtmResult> sent(DtmRequest request, Command.Begin begin, Transaction message,
            long timeoutMillis) {
        long delayMillis = terms(begin).delayMillis();
        if (delayMillis > 0 && message.terms().dueWallMillis() != message.terms().createdWallMillis() + delayMillis) {
            // Not a rejection: the message is delivered.
            return completedFuture(DtmAnswers.error(
                    "the message was already submitted without this delay, by its callback or an earlier request. Do not send it again"));
        }
        return begin.attributes().waitResult() || message.terms().attributes().waitResult()
                ? DtmWait.forMessage(request.coordinator(), message, timeoutMillis)
                : completedFuture(DtmAnswers.success());
    }

    private static long delaySeconds(String customData) throws DtmProblem {
        JsonNode delay = customData.isEmpty() ? null : parsed(customData);
        if (delay == null || delay.isMissingNode() || delay.isNull()) {
            return 0;
        }
        if (!delay.isIntegralNumber() || !delay.canConvertToLong() || delay.asLong() < 0
                || delay.asLong() > MAX_DELAY_SECONDS) {
            throw DtmProblem.field("custom_data.delay", delay.toString(), "0 to " + MAX_DELAY_SECONDS + " seconds");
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
