package io.holdfast.ingress.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.RequestHeaders;
import io.holdfast.admin.command.BatchCommand;
import io.holdfast.admin.search.CallFilter;
import io.holdfast.api.Decision;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Attributes.Header;
import io.holdfast.core.Attributes.Label;
import io.holdfast.core.Callback;
import io.holdfast.core.Command;
import io.holdfast.core.Command.OperatorAction;
import io.holdfast.core.Payload;
import io.holdfast.engine.TransactionType;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.engine.operations.Beginning;
import io.holdfast.engine.operations.Beginning.PolicyRequest;
import io.holdfast.engine.operations.Bounds;
import io.holdfast.engine.operations.NewBranch;
import io.holdfast.engine.operations.OperatorCommand;
import io.holdfast.ingress.view.DetailView.ActionOrder;
import io.holdfast.runtime.call.TraceContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The bodies of requests. Their fields are those of the OpenAPI document; a test compares the two. */
final class RequestJson {

    static final String WIRE = "native-http";

    static final Set<String> SAGA = Set.of("gid", "businessKey", "deadlineMillis", "labels", "headers", "policy",
            "order", "branches", "parentGid");
    static final Set<String> BEGIN = Set.of("gid", "businessKey", "mode", "deadlineMillis", "labels", "headers",
            "policy", "order", "branches", "parentGid");
    static final Set<String> POLICY = Set.of("callTimeoutMillis", "retryBaseMillis", "retryCapMillis", "ongoingMillis",
            "retryLimit");
    static final Set<String> BRANCH = Set.of("branchId", "confirm", "cancel", "action", "compensate", "payload",
            "after");
    static final Set<String> REGISTER = Set.of("branches", "joined", "tried");
    static final Set<String> DECISION = Set.of("decision", "reason", "tryResults", "givenUp");
    static final Set<String> PREPARE = Set.of("callback", "checkAfterMillis", "tryResults", "givenUp");
    static final Set<String> RESOLVE = Set.of("decision", "reason");
    static final Set<String> SIGNAL = Set.of("name", "id", "payload");
    static final Set<String> HEARTBEAT = Set.of("gids");
    static final Set<String> OPERATOR = Set.of("reason", "actor", "confirmGid", "force");
    static final Set<String> BATCH = Set.of("filter", "gids", "dryRun", "reason", "actor", "confirmCount", "cursor");
    static final Set<String> FILTER = Set.of("states", "mode", "from", "to", "needsAttention", "paused",
            "heldAfterRestore", "errorContains", "target", "kind", "type", "cause", "incident");

    private RequestJson() {
    }

    /** @param mode the mode of the endpoint; null if the body names it */
    static Beginning beginning(byte[] bytes, RequestHeaders headers, @Nullable Mode mode) {
        JsonBody body = JsonBody.parse(bytes, mode == null ? BEGIN : SAGA);
        Mode given = mode != null ? mode : body.oneOf("mode", Mode.class);
        Mode decided = given == null ? Mode.TCC : given;
        ActionOrder order = body.oneOf("order", ActionOrder.class);
        if (order != null && decided == Mode.TCC) {
            throw ApiProblem.field("order", "given", "only in a Saga");
        }
        String parentGid = optional(body, "parentGid");
        if (!parentGid.isEmpty()) {
            Bounds.knownGid("parentGid", parentGid);
        }
        TraceContext trace = TraceContext.of(headers).nestedIn(parentGid);
        return new Beginning(WIRE, gid(body), optional(body, "businessKey"), decided,
                body.number("deadlineMillis", 0, Bounds.MAX_DEADLINE_MILLIS), body.textEntries("labels", Label::new),
                trace.addedTo(body.textEntries("headers", Header::new)),
                policy(body), order == ActionOrder.GRAPH, branches(body, decided), trace.traceparentOrNew(), parentGid,
                0, false);
    }

    private static String gid(JsonBody body) {
        String gid = optional(body, "gid");
        return gid.isEmpty() ? gid : Bounds.pathSafeGid(gid);
    }

    /** A text that may be absent but not empty, because an empty text looks like a value. */
    private static String optional(JsonBody body, String name) {
        String text = body.text(name);
        if (text.isEmpty() && body.has(name)) {
            throw ApiProblem.field(name, "the empty string", "at least one character, or omit the field");
        }
        return text;
    }

    private static PolicyRequest policy(JsonBody body) {
        JsonBody policy = body.object("policy", POLICY);
        int any = Integer.MAX_VALUE;
        return policy == null
                ? PolicyRequest.DEFAULT
                : new PolicyRequest(policy.integer("callTimeoutMillis", 0, any),
                        policy.integer("retryBaseMillis", 0, any), policy.integer("retryCapMillis", 0, any),
                        policy.integer("ongoingMillis", 0, any), policy.integer("retryLimit", 0, any));
    }

    /** New branches and Trys that have succeeded. */
    record Registration(List<NewBranch> branches, boolean joined, List<Command.Tried> tried) {}

    static Registration register(byte[] bytes) {
        JsonBody body = JsonBody.parse(bytes, REGISTER);
        List<Command.Tried> tried = body.entries("tried",
                (id, value) -> new Command.Tried(id, value.isNull() ? null : result("tried", id, value)));
        return new Registration(branches(body, Mode.TCC), Boolean.TRUE.equals(body.flag("joined")), tried);
    }

    private static List<NewBranch> branches(JsonBody body, Mode mode) {
        List<NewBranch> branches = new ArrayList<>();
        for (JsonBody branch : body.objects("branches", BRANCH)) {
            boolean tcc = mode == Mode.TCC;
            for (String foreign : tcc ? List.of("action", "compensate") : List.of("confirm", "cancel")) {
                if (branch.has(foreign)) {
                    throw ApiProblem.field(foreign + " of branch " + ApiProblem.shown(branch.text("branchId")),
                            "given", tcc ? "confirm and cancel, in a TCC" : "action and compensate, in a Saga");
                }
            }
            branches.add(new NewBranch(branch.text("branchId"), branch.text(tcc ? "confirm" : "action"),
                    branch.text(tcc ? "cancel" : "compensate"), Payload.of(branch.bytes("payload")),
                    branch.texts("after")));
        }
        return branches;
    }

    static Command.Decide decision(String gid, byte[] bytes) {
        JsonBody body = JsonBody.parse(bytes, DECISION);
        return new Command.Decide(gid, decision(body), body.text("reason"), tryResults(body), Command.CallChanges.NONE,
                body.texts("givenUp"));
    }

    static Command.Prepare preparation(String gid, byte[] bytes) {
        JsonBody body = JsonBody.parse(bytes, PREPARE);
        Long afterMillis = body.number("checkAfterMillis", 1, Bounds.MAX_CHECK_AFTER_MILLIS);
        return new Command.Prepare(gid,
                new Callback(body.text("callback"),
                        afterMillis == null ? Bounds.DEFAULT_CHECK_AFTER_MILLIS : afterMillis),
                body.texts("givenUp"), tryResults(body));
    }

    static Decision decision(JsonBody body) {
        Decision decision = body.oneOf("decision", Decision.class);
        if (decision == null) {
            throw ApiProblem.field("decision", "missing", "confirm, cancel");
        }
        return decision;
    }

    private static List<Command.TryResult> tryResults(JsonBody body) {
        return body.entries("tryResults", (id, value) -> new Command.TryResult(id, result("tryResults", id, value)));
    }

    private static Payload result(String field, String branchId, JsonNode value) {
        return Payload.of(JsonBody.bytes(field + "." + ApiProblem.shown(branchId), value));
    }

    static Command.SendSignal signal(String gid, byte[] bytes) {
        JsonBody body = JsonBody.parse(bytes, SIGNAL);
        return new Command.SendSignal(gid, body.text("name"), body.text("id"), Payload.of(body.bytes("payload")));
    }

    static List<String> heartbeat(byte[] bytes) {
        return JsonBody.parse(bytes, HEARTBEAT).texts("gids");
    }

    /** A command for one transaction. */
    record OperatorRequest(OperatorCommand command, String confirmGid, boolean force) {}

    static OperatorRequest operator(byte[] bytes, OperatorAction action) {
        // Most commands need no fields.
        JsonBody body = JsonBody.parse(bytes.length == 0 ? new byte[]{'{', '}'} : bytes, OPERATOR);
        return new OperatorRequest(new OperatorCommand(action, body.text("actor"), body.text("reason")),
                body.text("confirmGid"), Boolean.TRUE.equals(body.flag("force")));
    }

    /** @param warning about a part of the request that was ignored; empty for none */
    record BatchRequest(BatchCommand command, String warning) {}

    static BatchRequest batch(byte[] bytes, OperatorAction action) {
        JsonBody body = JsonBody.parse(bytes, BATCH);
        Boolean dryRun = body.flag("dryRun");
        JsonBody filter = body.object("filter", FILTER);
        // Generated clients always send a filter, and may send an empty list for an unset field.
        List<String> gids = body.texts("gids");
        if (!gids.isEmpty() && filter != null && hasCondition(filter)) {
            throw ApiProblem.field("gids", "given together with filter", "either gids or filter");
        }
        if (dryRun == null || (filter == null && !body.has("gids"))) {
            throw ApiProblem.field(dryRun == null ? "dryRun" : "filter", "missing",
                    dryRun == null ? "true or false" : "an object with at least one condition, or gids instead");
        }
        Integer confirmCount = body.integer("confirmCount", 0, Bounds.MAX_AT_ONCE);
        BatchCommand command = new BatchCommand(
                BatchCommand.commandOf(action, body.text("actor"), body.text("reason"), dryRun),
                filter == null || !gids.isEmpty() ? new BatchCommand.Gids(gids) : filter(filter), dryRun, confirmCount,
                body.text("cursor"));
        boolean hasEmptyStates = filter != null && filter.has("states") && filter.texts("states").isEmpty();
        return new BatchRequest(command,
                hasEmptyStates ? "filter.states is empty and was ignored; only the other conditions apply" : "");
    }

    private static boolean hasCondition(JsonBody filter) {
        return FILTER.stream()
                .anyMatch(name -> name.equals("states") ? !filter.texts(name).isEmpty() : filter.has(name));
    }

    private static BatchCommand.Filter filter(JsonBody filter) {
        for (String name : List.of("target", "cause", "errorContains", "from", "to")) {
            if (filter.has(name) && filter.text(name).isEmpty()) {
                throw ApiProblem.field("filter." + name, "empty", "a value; omit the field to match all transactions");
            }
        }
        List<State> states = filter.texts("states").stream()
                .map(state -> Constants.parse("filter.states", state, State.class)).toList();
        return new BatchCommand.Filter(states, filter.oneOf("mode", Mode.class),
                Times.parse("filter.from", filter.text("from")), Times.parse("filter.to", filter.text("to")),
                filter.flag("needsAttention"), filter.flag("paused"),
                CallFilter.parse("filter.", filter.text("target"), filter.text("errorContains"), filter.text("cause")),
                filter.oneOf("kind", TransactionKind.class),
                filter.oneOf("type", TransactionType.class),
                filter.flag("heldAfterRestore"), filter.flag("incident"));
    }

    static OperatorAction action(String text) {
        return Constants.parse("action", text, OperatorAction.class);
    }
}
