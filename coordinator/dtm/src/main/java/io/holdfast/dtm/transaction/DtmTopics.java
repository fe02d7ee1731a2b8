package io.holdfast.dtm.transaction;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.holdfast.admission.address.AddressGuard;
import io.holdfast.api.ErrorCode;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Command;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.core.StoredValue;
import io.holdfast.dtm.format.DtmAnswers;
import io.holdfast.dtm.format.DtmBranches;
import io.holdfast.dtm.format.DtmRequest;
import io.holdfast.dtm.format.DtmResult;
import io.holdfast.dtm.store.DtmStored;
import io.holdfast.dtm.store.StoredFlag;
import io.holdfast.engine.Coordinator;
import io.holdfast.protocol.Answers;
import io.holdfast.protocol.CleanText;
import io.holdfast.protocol.dtm.DtmGrpcRequests;
import io.holdfast.protocol.dtm.DtmIds;
import io.holdfast.protocol.dtm.DtmNamespaces;
import io.holdfast.protocol.dtm.DtmProblem;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Topics: a step of a message may name one instead of an address, and is then done by all its subscribers. A topic is a stored value, whose
 * text is dtm's list of subscribers. Thread-safe.
 */
public final class DtmTopics {

    /** Begins the name of a topic in the place of an address. */
    private static final String SCHEME = "topic://";

    /** The namespace of the values, and dtm's category. */
    private static final String NAMESPACE = DtmNamespaces.TOPICS;

    /** Each branch of the next step lists all of them as its predecessors, so many would make the order of a message large. */
    public static final int MAX_SUBSCRIBERS = 200;
    private static final int MAX_REMARK_CHARS = 1_024;

    private final AddressGuard guard;
    private final int maxBranches;
    private final StoredFlag ignoresCase;
    private CompletableFuture<?> lastChange = completedFuture(null);

    DtmTopics(AddressGuard guard, int maxBranches, StoredFlag ignoresCase) {
        this.ignoresCase = ignoresCase;
        this.guard = guard;
        this.maxBranches = maxBranches;
    }

    private record Subscriber(String url, String remark) {}

    /**
     * The effect of a request.
     *
     * @param value  the new value of the topic, empty to remove it; null to change nothing
     * @param answer once that is done
     */
    private record Update(@Nullable String value, DtmResult answer) {
        static Update nothing(DtmResult answer) {
            return new Update(null, answer);
        }

        static Update value(List<Subscriber> subscribers) {
            ArrayNode list = Answers.JSON.createArrayNode();
            subscribers.forEach(one -> list.addObject().put("url", one.url()).put("remark", one.remark()));
            return new Update(list.toString(), DtmAnswers.success());
        }
    }

    /** Computes the effect of a request from the current value. */
    private interface Change {
        Update of(@Nullable StoredValue before);
    }

    CompletableFuture<DtmResult> subscribe(DtmRequest request) throws DtmProblem {
        String topic = DtmIds.topic(request.body());
        Subscriber wanted = new Subscriber(url(request), request.body().text("remark", MAX_REMARK_CHARS));
        // The ids of a message are checked when it comes.
        return guard.check(NAMESPACE, List.of(new BranchSpec("01", wanted.url(), "", Payload.EMPTY)))
                .thenCompose(rejected -> rejected == null
                        ? change(request, topic, before -> subscribed(before, wanted))
                        : completedFuture(
                                DtmAnswers.refused(rejected)));
    }

    private static Update subscribed(@Nullable StoredValue before, Subscriber wanted) {
        List<Subscriber> subscribers = subscribers(before);
        for (Subscriber one : subscribers) {
            if (one.url().equals(wanted.url())) {
                // A caller without an answer must be able to ask again.
                return Update.nothing(one.equals(wanted)
                        ? DtmAnswers.success()
                        : DtmAnswers.error("this url exists"));
            }
        }
        if (subscribers.size() >= MAX_SUBSCRIBERS) {
            return Update.nothing(new DtmResult.Refused(ErrorCode.TOO_LARGE,
                    "the topic has " + subscribers.size() + " subscribers", "at most " + MAX_SUBSCRIBERS));
        }
        subscribers.add(wanted);
        return Update.value(subscribers);
    }

    CompletableFuture<DtmResult> unsubscribe(DtmRequest request) throws DtmProblem {
        String topic = DtmIds.topic(request.body());
        String url = url(request);
        return change(request, topic, before -> {
            List<Subscriber> subscribers = subscribers(before);
            if (subscribers.isEmpty()) {
                return Update.nothing(DtmAnswers.error(before == null ? "no such a topic" : "this topic is empty"));
            }
            return subscribers.removeIf(one -> one.url().equals(url))
                    ? Update.value(subscribers)
                    : Update.nothing(DtmAnswers.error("no such an url "));
        });
    }

    CompletableFuture<DtmResult> delete(DtmRequest request) throws DtmProblem {
        return change(request, DtmIds.topic(request.body()), before -> before == null
                ? Update.nothing(DtmAnswers.error("storage: NotFound"))
                : new Update("", DtmAnswers.success()));
    }

    /** Clients over gRPC name a method without a scheme, and the page of an operator subscribes it over HTTP. */
    private static String url(DtmRequest request) throws DtmProblem {
        String url = request.body().text("url", DtmBranches.MAX_URL_CHARS);
        if (url.isEmpty()) {
            throw new DtmProblem(ErrorCode.INVALID, "empty url", "the address of a participant");
        }
        return DtmGrpcRequests.address(url);
    }

    private CompletableFuture<DtmResult> change(DtmRequest request, String topic, Change change) {
        return ignoresCase.isSet(request.coordinator(), request.executor()).thenCompose(isSet -> isSet
                ? changeAnySpelling(request, topic, change)
                : DtmStored.value(request.coordinator(), NAMESPACE, topic)
                        .thenCompose(before -> change(request.coordinator(), topic, before, change)));
    }

    /** As dtm on MySQL does. One change runs at a time, so that two spellings cannot both create the topic. */
    private synchronized CompletableFuture<DtmResult> changeAnySpelling(DtmRequest request, String topic,
            Change change) {
        String folded = DtmIds.folded(topic);
        CompletableFuture<DtmResult> result = lastChange.handle((previous, failure) -> request.coordinator())
                .thenComposeAsync(coordinator -> coordinator.values(NAMESPACE, "", Integer.MAX_VALUE),
                        request.executor())
                .thenComposeAsync(all -> {
                    StoredValue before = all.stream().filter(one -> DtmIds.folded(one.key()).equals(folded))
                            .max(Comparator.comparing(one -> one.key().equals(topic))).orElse(null);
                    return change(request.coordinator(), before == null ? topic : before.key(), before, change);
                }, request.executor());
        lastChange = result;
        return result;
    }

    private static CompletableFuture<DtmResult> change(Coordinator coordinator, String topic,
            @Nullable StoredValue before, Change change) {
        Update update = change.of(before);
        String value = update.value();
        if (value == null) {
            return completedFuture(update.answer());
        }
        return coordinator
                .submit(new Command.PutValue(NAMESPACE, topic, value, before == null ? 0 : before.version()))
                .thenCompose(reply -> switch (reply) {
                    case Reply.Value stored -> stored.changed()
                            ? completedFuture(update.answer())
                            // Another request was faster.
                            : change(coordinator, topic, stored.now(), change);
                    case Reply.Refused refused -> completedFuture(DtmAnswers.refused(refused));
                    default -> throw new IllegalStateException("no reply to a value: " + reply);
                });
    }

    private static List<Subscriber> subscribers(@Nullable StoredValue topic) {
        List<Subscriber> subscribers = new ArrayList<>();
        if (topic != null) {
            try {
                for (JsonNode one : Answers.JSON.readTree(topic.value())) {
                    subscribers.add(new Subscriber(one.path("url").asText(), one.path("remark").asText()));
                }
            } catch (JsonProcessingException e) {
                throw new IllegalStateException("topic " + topic.key() + " was stored by this class", e);
            }
        }
        return subscribers;
    }

    static boolean isNamedBy(BranchSpec step) {
        return step.forwardUrl().startsWith(SCHEME);
    }

    /**
     * Finds the branches of each step: itself, or one for each subscriber of its topic.
     *
     * @return completes with the branches in the order of the steps, or exceptionally with {@link DtmProblem} if a topic has no
     *         subscribers, or there are too many
     */
    public CompletableFuture<List<List<BranchSpec>>> branches(Coordinator coordinator, List<BranchSpec> steps) {
        Map<String, CompletableFuture<List<Subscriber>>> topics = new LinkedHashMap<>();
        for (BranchSpec step : steps) {
            if (isNamedBy(step)) {
                topics.computeIfAbsent(name(step),
                        topic -> DtmStored.value(coordinator, NAMESPACE, topic).thenApply(DtmTopics::subscribers));
            }
        }
        return CompletableFuture.allOf(topics.values().toArray(CompletableFuture[]::new)).thenCompose(found -> {
            List<List<BranchSpec>> branches = new ArrayList<>(steps.size());
            int count = 0;
            for (BranchSpec step : steps) {
                CompletableFuture<List<Subscriber>> topic = isNamedBy(step) ? topics.get(name(step)) : null;
                branches.add(topic == null ? List.of(step) : ofSubscribers(step, topic.join()));
                if (branches.getLast().isEmpty()) {
                    return CompletableFuture.failedFuture(new DtmProblem(ErrorCode.INVALID, "topic not found: "
                            + CleanText.of(name(step), 128) + " has no subscribers", "a topic with subscribers"));
                }
                count += branches.getLast().size();
                if (count > maxBranches) {
                    return CompletableFuture.failedFuture(new DtmProblem(ErrorCode.TOO_LARGE,
                            "the steps have more than " + maxBranches + " branches with the subscribers of their"
                                    + " topics",
                            "at most " + maxBranches + " branches"));
                }
            }
            return completedFuture(branches);
        });
    }

    private static String name(BranchSpec step) {
        return step.forwardUrl().substring(SCHEME.length());
    }

    private static List<BranchSpec> ofSubscribers(BranchSpec step, List<Subscriber> subscribers) {
        List<BranchSpec> branches = new ArrayList<>(subscribers.size());
        for (Subscriber one : subscribers) {
            String id = subscribers.size() == 1
                    ? step.branchId()
                    : String.format(Locale.ROOT, "%s-%02d", step.branchId(), branches.size() + 1);
            branches.add(new BranchSpec(id, one.url(), "", step.payload()));
        }
        return branches;
    }
}
