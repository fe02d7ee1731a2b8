package io.holdfast.ingress.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.holdfast.admin.command.BatchCommand;
import io.holdfast.admin.json.ApiJson;
import io.holdfast.admin.search.CallFilter;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.core.Attributes.Header;
import io.holdfast.core.Attributes.Label;
import io.holdfast.core.Callback;
import io.holdfast.core.Command;
import io.holdfast.core.Payload;
import io.holdfast.engine.Coordinator.ListQuery;
import io.holdfast.engine.TransactionType;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.engine.operations.Beginning;
import io.holdfast.engine.operations.Beginning.PolicyRequest;
import io.holdfast.engine.operations.Bounds;
import io.holdfast.engine.operations.NewBranch;
import io.holdfast.rpc.v1.BeginRequest;
import io.holdfast.rpc.v1.Branch;
import io.holdfast.rpc.v1.CallPolicy;
import io.holdfast.rpc.v1.DecideRequest;
import io.holdfast.rpc.v1.ListRequest;
import io.holdfast.rpc.v1.OperateAllRequest;
import io.holdfast.rpc.v1.OperatorFilter;
import io.holdfast.rpc.v1.PrepareRequest;
import io.holdfast.rpc.v1.RegisterRequest;
import io.holdfast.rpc.v1.TryResult;
import io.holdfast.runtime.call.TraceContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts messages to requests. A field that this build does not know is refused: ignoring it could ignore a limit or a change that the
 * client asked for.
 */
final class ProtoRequests {

    static final String WIRE = "native-grpc";

    /** The years 2001 to 2286 in Unix seconds. Read as milliseconds they fall in 1970, and would match everything or nothing. */
    private static final long MIN_UNIX_SECONDS = 1_000_000_000L;
    private static final long MAX_UNIX_SECONDS = 9_999_999_999L;

    private ProtoRequests() {
    }

    static <M extends Message> M known(M message) {
        if (!message.getUnknownFields().asMap().isEmpty()) {
            throw new ApiProblem(ErrorCode.INVALID, "unknown field " + message.getUnknownFields().asMap().keySet()
                    + " in " + message.getDescriptorForType().getName() + "; the client may be newer than this server",
                    null,
                    null);
        }
        return message;
    }

    static Beginning beginning(BeginRequest from, TraceContext trace) {
        known(from);
        List<Label> labels = new ArrayList<>();
        from.getLabelsMap().forEach((name, value) -> labels.add(new Label(name, value)));
        List<Header> headers = new ArrayList<>();
        from.getHeadersMap().forEach((name, value) -> headers.add(new Header(name, value)));
        return new Beginning(WIRE, from.getGid(), from.getBusinessKey(),
                Objects.requireNonNullElse(ProtoEnum.MODE.optional(from.getModeValue()), Mode.TCC),
                from.hasDeadlineMillis() ? from.getDeadlineMillis() : null, labels, trace.addedTo(headers),
                from.hasPolicy() ? policy(from.getPolicy()) : PolicyRequest.DEFAULT, from.getGraph(),
                branches(from.getBranchesList()), trace.traceparentOrNew(), from.getParentGid(), from.getDelayMillis(),
                from.getEndsWithListener());
    }

    private static PolicyRequest policy(CallPolicy from) {
        known(from);
        return new PolicyRequest(from.hasCallTimeoutMillis() ? from.getCallTimeoutMillis() : null,
                from.hasRetryBaseMillis() ? from.getRetryBaseMillis() : null,
                from.hasRetryCapMillis() ? from.getRetryCapMillis() : null,
                from.hasOngoingMillis() ? from.getOngoingMillis() : null,
                from.hasRetryLimit() ? from.getRetryLimit() : null);
    }

    static List<NewBranch> branches(List<Branch> from) {
        return from.stream().map(ProtoRequests::known).map(branch -> new NewBranch(branch.getBranchId(),
                branch.getForwardUrl(), branch.getBackwardUrl(), payload(branch.getPayload()),
                List.copyOf(branch.getAfterList()))).toList();
    }

    private static Payload payload(ByteString bytes) {
        return Payload.of(bytes.toByteArray());
    }

    static List<Command.Tried> tried(RegisterRequest from) {
        return from.getTriedList().stream().map(ProtoRequests::known).map(
                tried -> new Command.Tried(tried.getBranchId(), tried.hasResult() ? payload(tried.getResult()) : null))
                .toList();
    }

    static Command.Decide decision(DecideRequest from) {
        known(from);
        return new Command.Decide(from.getGid(), ProtoEnum.DECISION.required(from.getDecisionValue()), from.getReason(),
                tryResults(from.getTryResultsList()), Command.CallChanges.NONE, from.getGivenUpList());
    }

    static Command.Prepare preparation(PrepareRequest from) {
        known(from);
        long afterMillis = from.hasCheckAfterMillis() ? from.getCheckAfterMillis() : Bounds.DEFAULT_CHECK_AFTER_MILLIS;
        return new Command.Prepare(from.getGid(), new Callback(from.getCallback(), afterMillis), from.getGivenUpList(),
                tryResults(from.getTryResultsList()));
    }

    private static List<Command.TryResult> tryResults(List<TryResult> from) {
        return from.stream().map(ProtoRequests::known)
                .map(result -> new Command.TryResult(result.getBranchId(), payload(result.getResult()))).toList();
    }

    static ListQuery query(ListRequest from) {
        known(from);
        return new ListQuery(from.getStatesValueList().stream().map(ProtoEnum.STATE::required).toList(),
                ProtoEnum.MODE.optional(from.getModeValue()), from.getBusinessKey(),
                time("fromUnixMillis", from.getFromUnixMillis()),
                time("toUnixMillis", from.getToUnixMillis()),
                from.hasNeedsAttention() ? from.getNeedsAttention() : null, from.hasPaused() ? from.getPaused() : null,
                from.getCursor(), from.getLimit() == 0 ? Bounds.DEFAULT_PAGE : from.getLimit(), false,
                ProtoEnum.KIND.optional(from.getKindValue())).withType(type(from.getType()));
    }

    static BatchCommand batch(OperateAllRequest from) {
        known(from);
        if (!from.hasDryRun()) {
            throw ApiProblem.field("dryRun", "missing", "true or false");
        }
        OperatorFilter filter = known(from.getFilter());
        var action = ProtoEnum.ACTION.required(from.getActionValue());
        return new BatchCommand(
                BatchCommand.commandOf(action, from.getActor(), from.getReason(), from.getDryRun()),
                new BatchCommand.Filter(filter.getStatesValueList().stream().map(ProtoEnum.STATE::required).toList(),
                        ProtoEnum.MODE.optional(filter.getModeValue()),
                        time("filter.fromUnixMillis", filter.getFromUnixMillis()),
                        time("filter.toUnixMillis", filter.getToUnixMillis()),
                        filter.hasNeedsAttention() ? filter.getNeedsAttention() : null,
                        filter.hasPaused() ? filter.getPaused() : null,
                        CallFilter.parse("filter.", filter.getTarget(), filter.getErrorContains(), ""),
                        ProtoEnum.KIND.optional(filter.getKindValue()), type(filter.getType()), null, null),
                from.getDryRun(), from.hasConfirmCount() ? from.getConfirmCount() : null, from.getCursor());
    }

    /** Null for any. */
    private static @Nullable TransactionType type(String name) {
        List<String> names = Stream.of(TransactionType.values()).map(ApiJson::name).toList();
        if (!name.isEmpty() && !names.contains(name)) {
            throw ApiProblem.field("type", "missing or unknown", String.join(", ", names));
        }
        return name.isEmpty() ? null : TransactionType.values()[names.indexOf(name)];
    }

    private static long time(String name, long unixMillis) {
        if (unixMillis >= MIN_UNIX_SECONDS && unixMillis <= MAX_UNIX_SECONDS) {
            throw ApiProblem.field(name, Long.toString(unixMillis), "milliseconds since 1970, not seconds");
        }
        return Bounds.number(name, unixMillis, 0, Long.MAX_VALUE);
    }
}
