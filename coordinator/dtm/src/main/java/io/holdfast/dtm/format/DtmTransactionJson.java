package io.holdfast.dtm.format;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.admission.access.Secrets;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.api.TransactionKind;
import io.holdfast.api.internal.ServiceAddress;
import io.holdfast.core.Attributes;
import io.holdfast.core.Attributes.Header;
import io.holdfast.core.Branch;
import io.holdfast.core.Callback;
import io.holdfast.core.KindTerms;
import io.holdfast.core.SagaOrder;
import io.holdfast.core.Transaction;
import io.holdfast.engine.Coordinator.PendingCall;
import io.holdfast.engine.Coordinator.TransactionView;
import io.holdfast.protocol.Answers;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;

/** A transaction in dtm's format: without empty fields, and with the options repeated as a JSON text. */
public final class DtmTransactionJson {

    private DtmTransactionJson() {
    }

    /** One transaction with the payloads of its steps, as far as they are stored and within the limit. */
    public static ObjectNode of(TransactionView view) {
        Transaction transaction = view.transaction();
        ObjectNode json = of(transaction, view.ordinal(), view.calls());
        long bytes = 0;
        boolean all = view.bodies().size() == transaction.branches().size();
        for (int i = 0; all && i < transaction.branches().size(); i++) {
            bytes += view.bodies().get(i).length;
            all = view.bodies().get(i).length == transaction.branches().get(i).payloadBytes();
        }
        if (transaction.mode() == Mode.SAGA && !protocol(transaction).equals(DtmRequest.GRPC) && all && bytes > 0
                && bytes <= DtmBranchJson.MAX_BODIES_BYTES) {
            ArrayNode payloads = json.putArray("payloads");
            view.bodies().forEach(body -> payloads.add(new String(body, StandardCharsets.UTF_8)));
        }
        return json;
    }

    /** @param ordinal position in the order of creation */
    public static ObjectNode of(Transaction transaction, long ordinal, List<PendingCall> calls) {
        State state = transaction.state();
        ObjectNode json = Answers.object().put("id", id(ordinal))
                .put("create_time", time(transaction.terms().createdWallMillis()))
                .put("update_time", time(transaction.updatedWallMillis())).put("gid", transaction.gid())
                .put("trans_type", TransType.of(transaction).wireName()).put("status", DtmStatus.of(state))
                .put("protocol", protocol(transaction));
        boolean isMessage = transaction.kind() == TransactionKind.MESSAGE;
        if (transaction.mode() == Mode.SAGA || isMessage) {
            json.set("steps", steps(transaction.branches()));
        }
        putText(json, "query_prepared", callbackUrl(transaction));
        putText(json, "result", result(transaction));
        if (transaction.finishedWallMillis() != 0) {
            json.put(state == State.CONFIRMED ? "finish_time" : "rollback_time",
                    time(transaction.finishedWallMillis()));
        }
        putText(json, "rollback_reason", transaction.reason());
        putText(json, "custom_data", transaction.terms().attributes().customData());
        ObjectNode options = options(transaction);
        json.put("options", options.toString());
        json.setAll(options);
        calls.stream().mapToLong(PendingCall::nextAttemptInMillis).min()
                .ifPresent(millis -> json.put("next_cron_time", time(System.currentTimeMillis() + millis)));
        return json;
    }

    /** Some clients read the id into a signed 32-bit number. It is unique as long as fewer transactions are known. */
    private static long id(long ordinal) {
        return ordinal % Integer.MAX_VALUE + 1;
    }

    /** Roughly how many characters the client's own texts take. */
    public static long chars(Transaction transaction) {
        Attributes attributes = transaction.terms().attributes();
        long chars = attributes.customData().length() + callbackUrl(transaction).length()
                + result(transaction).length();
        for (Header header : attributes.headers()) {
            chars += header.name().length() + header.value().length();
        }
        for (Branch branch : transaction.branches()) {
            chars += branch.forwardUrl().length() + branch.backwardUrl().length();
        }
        return chars;
    }

    private static ObjectNode options(Transaction transaction) {
        ObjectNode options = Answers.object();
        if (transaction.terms().attributes().waitResult()) {
            options.put("wait_result", true);
        }
        putSeconds(options, "timeout_to_fail",
                transaction.terms().kindTerms() instanceof KindTerms.Message message
                        ? message.callback().afterMillis()
                        : transaction.terms().deadlineMillis());
        putSeconds(options, "request_timeout", transaction.terms().policy().requestTimeoutMillis());
        putSeconds(options, "retry_interval", transaction.terms().policy().retryBaseMillis());
        List<Header> headers = transaction.terms().callHeaders();
        if (!headers.isEmpty()) {
            ObjectNode shown = options.putObject("branch_headers");
            headers.forEach(header -> shown.put(header.name(), Secrets.shown(header)));
        }
        if (transaction.terms().policy().retryLimit() > 0) {
            options.put("retry_limit", transaction.terms().policy().retryLimit());
        }
        return options.put("concurrent", isConcurrent(transaction));
    }

    private static String callbackUrl(Transaction transaction) {
        Callback callback = transaction.callback();
        return callback == null ? "" : callback.url();
    }

    private static boolean isConcurrent(Transaction transaction) {
        SagaOrder order = transaction.terms().order();
        return transaction.mode() == Mode.SAGA
                ? order.concurrent()
                : transaction.kind() == TransactionKind.MESSAGE
                        && order.predecessors().size() < transaction.branches().size();
    }

    /** How its participants are called. The payloads of gRPC are no texts. */
    private static String protocol(Transaction transaction) {
        if (DtmOptions.namesJsonRpc(transaction)) {
            return DtmRequest.JSON_RPC;
        }
        return transaction.kind() == TransactionKind.WORKFLOW
                && ServiceAddress.isGrpc(callbackUrl(transaction))
                || transaction.branches().stream().anyMatch(
                        branch -> ServiceAddress.isGrpc(branch.forwardUrl())
                                || ServiceAddress.isGrpc(branch.backwardUrl()))
                                        ? DtmRequest.GRPC
                                        : DtmRequest.HTTP;
    }

    private static ArrayNode steps(List<Branch> branches) {
        ArrayNode steps = Answers.JSON.createArrayNode();
        for (Branch branch : branches) {
            steps.addObject().put("action", branch.forwardUrl()).put("compensate", branch.backwardUrl());
        }
        return steps;
    }

    /** The return value of a workflow in Base64; empty if it returned nothing or has not succeeded. */
    public static String result(Transaction transaction) {
        return transaction.terms().kindTerms() instanceof KindTerms.Workflow workflow ? workflow.result() : "";
    }

    public static String time(long wallMillis) {
        return Instant.ofEpochMilli(wallMillis).toString();
    }

    /** Whole seconds, like dtm; a fraction, which only the native wire can set, is rounded up. */
    private static void putSeconds(ObjectNode json, String name, long millis) {
        if (millis > 0) {
            json.put(name, (millis + 999) / 1_000);
        }
    }

    private static void putText(ObjectNode json, String name, String text) {
        if (!text.isEmpty()) {
            json.put(name, text);
        }
    }
}
