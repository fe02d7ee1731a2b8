package io.holdfast.proxy;

import com.linecorp.armeria.common.HttpStatus;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.dtm.DtmDetails;
import java.time.Duration;
import java.util.Objects;
import java.util.regex.Pattern;

/** Corrects the responses in which dtm reports FAILURE for a transaction that has committed or still can. */
final class FalseFailures {

    /** Rejects the request itself, before any wait. */
    private static final Pattern REFUSAL = Pattern.compile("^current status '|^gid .* is taken: ");
    private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(3);

    private FalseFailures() {
    }

    /** Replaces a FAILURE that the stored transaction does not confirm. */
    static Reply verify(Call call, Upstream upstream, Reply reply) {
        if (!reply.readsAsFailure() || upstream.isHoldfast()) {
            return reply;
        }
        return call.operation() == Operation.REGISTER_BRANCH
                ? afterRegistration(call, upstream, reply)
                : afterWait(call, upstream, reply);
    }

    /** The slower of two runs would take the rejection for a rollback. Over gRPC, it would also revert its steps. */
    private static Reply afterRegistration(Call call, Upstream upstream, Reply reply) {
        String problem;
        try {
            DtmDetails stored = upstream.client().query(call.gid());
            String status = stored.transaction().status();
            boolean isRerun = call.type().equals("workflow") || stored.branches().stream()
                    .anyMatch(branch -> branch.branchId().equals(call.field("branch_id").asText()));
            if (!isRerun || !(status.equals("submitted") || status.equals("succeed"))) {
                return reply;
            }
            problem = "current status '" + status
                    + "', cannot register a branch: the earlier transaction remains in effect";
        } catch (EngineException e) {
            problem = "the transaction is decided, but " + upstream.name()
                    + " did not report how; query it for the outcome";
        }
        return Reply.of(call.protocol(),
                call.protocol().error(HttpStatus.INTERNAL_SERVER_ERROR, "already_decided", problem));
    }

    /** With {@code wait_result}, dtm responds with FAILURE if its first pass leaves a transaction unfinished. */
    private static Reply afterWait(Call call, Upstream upstream, Reply reply) {
        if (call.operation() != Operation.SUBMIT
                || !call.waitsForResult()
                || REFUSAL.matcher(reply.message()).find()) {
            return reply;
        }
        Protocol protocol = call.protocol();
        return switch (Objects.requireNonNullElse(GidLookup.status(upstream, call.gid(), QUERY_TIMEOUT), "")) {
            case "aborting", "failed" -> reply;
            case "succeed" -> Reply.of(protocol, protocol.success());
            default -> Reply.of(protocol, protocol.ongoing());
        };
    }
}
