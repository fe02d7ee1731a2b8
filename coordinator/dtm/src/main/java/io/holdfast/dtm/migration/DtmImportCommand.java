package io.holdfast.dtm.migration;

import com.fasterxml.jackson.databind.JsonNode;
import io.holdfast.api.Decision;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.core.Attributes;
import io.holdfast.core.Callback;
import io.holdfast.core.Command;
import io.holdfast.core.Imported;
import io.holdfast.core.KindTerms;
import io.holdfast.core.SagaOrder;
import io.holdfast.dtm.format.DtmOptions;
import io.holdfast.dtm.format.DtmRequest;
import io.holdfast.dtm.format.DtmWorkflowInput;
import io.holdfast.dtm.transaction.DtmSagaOrder;
import io.holdfast.dtm.transaction.DtmWorkflow;
import io.holdfast.ingress.http.Endpoints;
import io.holdfast.protocol.dtm.DtmBody;
import io.holdfast.protocol.dtm.DtmIds;
import io.holdfast.protocol.dtm.DtmProblem;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Translates an unfinished transaction, as dtm's {@code query} returns it, to the command that continues it. */
final class DtmImportCommand {

    /** A label with dtm's creation time, which distinguishes a repeated import from a gid conflict. It is stored, so its name stays. */
    static final String ORIGIN = "dtm-create-time";

    private final DtmRequest request;
    private final DtmBody fields;
    private final List<JsonNode> rows;
    private final long ageMillis;

    DtmImportCommand(Endpoints.Request received, DtmBody body) throws DtmProblem {
        fields = DtmImportFields.of(body);
        rows = body.list("branches", Integer.MAX_VALUE);
        ageMillis = Math.max(0, epochMillis(body, "source_time") - epochMillis(fields, "create_time"));
        request = DtmRequest.of(received, fields, oneOf("protocol", "http", "grpc", "json-rpc"));
        DtmIds.requireWhole(fields);
    }

    private static long epochMillis(DtmBody body, String name) throws DtmProblem {
        try {
            return OffsetDateTime.parse(body.anyText(name)).toInstant().toEpochMilli();
        } catch (DateTimeException | ArithmeticException e) {
            throw DtmProblem.field(name, '"' + body.anyText(name) + '"', "an RFC 3339 timestamp");
        }
    }

    private String oneOf(String name, String... allowed) throws DtmProblem {
        String value = fields.anyText(name);
        if (!List.of(allowed).contains(value)) {
            throw DtmProblem.field(name, '"' + value + '"', String.join(", ", allowed));
        }
        return value;
    }

    Command.Begin command() throws DtmProblem {
        return switch (request.type()) {
            case SAGA -> saga();
            case TCC -> tcc();
            case XA -> xa();
            case MSG -> message();
            case WORKFLOW -> workflow();
            case null -> throw DtmProblem.field("trans_type", request.transType(), "saga, tcc, xa, msg, workflow");
        };
    }

    private Command.Begin saga() throws DtmProblem {
        DtmOptions options = DtmOptions.of(Mode.SAGA, request);
        DtmImportBranches branches = DtmImportBranches.ofCalls(fields, rows, "action", "compensate");
        boolean isAborting = decision() == Decision.CANCEL;
        // dtm notices an expired deadline only at its next retry, and then calls no further action.
        boolean hasExpired = !isAborting && options.deadlineMillis() > 0 && ageMillis >= options.deadlineMillis();
        return begin(options, KindTerms.SAGA, DtmSagaOrder.of(options, branches.specs().size()), branches,
                isAborting || hasExpired ? Decision.CANCEL : null,
                hasExpired ? "Timeout after " + options.deadlineMillis() / 1_000 + " seconds" : reason());
    }

    /** dtm confirms and cancels from the last branch to the first. */
    private Command.Begin tcc() throws DtmProblem {
        DtmImportBranches branches = DtmImportBranches.ofCalls(fields, rows, "confirm", "cancel");

        return begin(DtmOptions.of(Mode.TCC, request), KindTerms.TCC, SagaOrder.REVERSE, branches, decision(),
                reason());
    }

    private Command.Begin xa() throws DtmProblem {
        DtmOptions options = DtmOptions.of(Mode.TCC, request);
        DtmImportBranches branches = DtmImportBranches.ofCalls(fields, rows, "commit", "rollback");
        return begin(
                new DtmOptions(options.deadlineMillis(), options.policy(), options.attributes().over(Attributes.XA)),
                KindTerms.XA,
                SagaOrder.chain(branches.specs().size()), branches, decision(), reason());
    }

    /** The rows name the subscribers that its topics had. The topics themselves are not stored, so there is no fingerprint. */
    private Command.Begin message() throws DtmProblem {
        DtmOptions options = DtmOptions.of(Mode.TCC, request);
        DtmImportBranches branches = DtmImportBranches.ofCalls(fields, rows, "action", "");
        long delaySeconds = new DtmBody("custom_data.", DtmImportFields.embedded(fields, "custom_data")).count("delay",
                Integer.MAX_VALUE);
        Callback callback = new Callback(request.queryPrepared(), Math.max(1, options.deadlineMillis() - ageMillis));
        return begin(new DtmOptions(0, options.policy(), options.attributes().over(Attributes.MESSAGE)),
                new KindTerms.Message(callback, delaySeconds * 1_000, 0, 0),
                fields.flag("concurrent") ? SagaOrder.PARALLEL : SagaOrder.chain(branches.specs().size()), branches,
                oneOf("status", "prepared", "submitted").equals("submitted") ? Decision.CONFIRM : null, "");
    }

    private Command.Begin workflow() throws DtmProblem {
        oneOf("status", "prepared");
        boolean isGrpc = oneOf("protocol", "http", "grpc").equals("grpc");
        if (isGrpc && DtmImportFields.isHttp(request.queryPrepared())) {
            throw DtmProblem.field("query_prepared", request.queryPrepared(), "a gRPC address in a gRPC workflow");
        }
        Command.Begin fresh = DtmWorkflow.begin(request);
        // Rejects an invalid name or input.
        DtmWorkflowInput.of(fresh.attributes().customData());
        // A run that began on dtm may still be alive, so the workflow counts as resumed.
        KindTerms terms = new KindTerms.Workflow(((KindTerms.Workflow) fresh.kindTerms()).callback(), "", true);
        return begin(new DtmOptions(0, fresh.policy(), fresh.attributes()), terms, fresh.order(),
                DtmImportBranches.ofSteps(rows, isGrpc), null, "");
    }

    private Decision decision() throws DtmProblem {
        return oneOf("status", "submitted", "aborting").equals("submitted") ? Decision.CONFIRM : Decision.CANCEL;
    }

    private String reason() throws DtmProblem {
        return fields.anyText("rollback_reason");
    }

    private Command.Begin begin(DtmOptions options, KindTerms terms, SagaOrder order, DtmImportBranches branches,
            @Nullable Decision decision, String reason) throws DtmProblem {
        Imported imported = new Imported(ageMillis, decision, reason,
                fields.count("retry_count", Integer.MAX_VALUE - 1), branches.progress());
        Command.Begin begin = new Command.Begin(DtmIds.newGid(fields),
                terms.equals(KindTerms.SAGA) ? Mode.SAGA : Mode.TCC, options.deadlineMillis(), options.policy(), order,
                withOrigin(options.attributes()), branches.specs()).as(terms).continuing(imported);
        String problem = imported.problem(begin);
        if (!problem.isEmpty()) {
            throw new DtmProblem(ErrorCode.INVALID, problem, null);
        }
        return begin;
    }

    private Attributes withOrigin(Attributes given) throws DtmProblem {
        List<Attributes.Label> labels = new ArrayList<>(given.labels());
        labels.add(new Attributes.Label(ORIGIN, Instant.ofEpochMilli(epochMillis(fields, "create_time")).toString()));
        return new Attributes(given.wire(), given.traceparent(), given.businessKey(), given.customData(),
                given.headers(), given.waitResult(), labels);
    }
}
