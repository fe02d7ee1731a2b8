package io.holdfast.examples.gateway;

import com.linecorp.armeria.common.HttpStatus;
import io.holdfast.examples.rest.CoordinatorNodes;
import io.holdfast.examples.rest.Reply;
import io.holdfast.router.engine.EngineException;
import io.holdfast.router.internal.dtm.DtmClient;
import io.holdfast.router.internal.dtm.DtmTransaction;
import io.holdfast.router.internal.dtm.Http;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Sagas over dtm's HTTP API, without retries. Thread-safe. */
record DtmSagas(CoordinatorNodes nodes) {

    /** How many seconds the coordinator waits for the response of a participant. */
    private static final int CALL_SECONDS = 3;
    /** The seconds before a retry. dtm's default of ten is too long for a demo. */
    private static final int RETRY_SECONDS = 1;
    private static final long POLL_MILLIS = 50;
    private static final Reply.State RUNNING = new Reply.State("RUNNING", "", false);

    /** @param payload the body of both calls */
    record Step(URI action, URI compensate, String payload) {}

    /** Submits a Saga. If it was submitted before and has progressed since, that counts as a success. */
    Reply submit(String gid, List<Step> steps) {
        URI node = nodes.current();
        try {
            Http.Answer response = client(node, gid).post("submit", Map.of("gid", gid, "trans_type", "saga",
                    "request_timeout", CALL_SECONDS, "retry_interval", RETRY_SECONDS, "steps",
                    steps.stream()
                            .map(step -> Map.of("action", step.action.toString(), "compensate",
                                    step.compensate.toString()))
                            .toList(),
                    "payloads", steps.stream().map(Step::payload).toList()));
            if (response.isSuccess() || response.status() == HttpStatus.CONFLICT.code()) {
                return RUNNING;
            }
            if (response.status() == HttpStatus.SERVICE_UNAVAILABLE.code()) {
                nodes.failed(node);
            }
            return new Reply.Unknown("status " + response.status() + " " + response.text());
        } catch (EngineException e) {
            nodes.failed(node);
            return new Reply.Unknown(e.toString());
        }
    }

    /** Queries the state of a Saga until it has ended, for a limited time. */
    Reply await(String gid, Duration atMost) throws InterruptedException {
        Backoff backoff = new Backoff(POLL_MILLIS, POLL_MILLIS, atMost.toSeconds());
        Reply reply = query(gid);
        while (!(reply instanceof Reply.State state && state.isFinished()) && backoff.pause()) {
            reply = query(gid);
        }
        return reply;
    }

    private Reply query(String gid) {
        try {
            DtmTransaction saga = client(nodes.current(), gid).query(gid).transaction();
            return switch (saga.status()) {
                case "succeed" -> new Reply.State("CONFIRMED", "", true);
                case "failed" -> new Reply.State("CANCELLED", saga.rollbackReason(), true);
                case "aborting" -> new Reply.State("COMPENSATING", saga.rollbackReason(), false);
                case "" -> new Reply.Missing();
                default -> RUNNING;
            };
        } catch (EngineException e) {
            return new Reply.Unknown(e.toString());
        }
    }

    private DtmClient client(URI node, String gid) {
        return new DtmClient(new Http(node.toString(), nodes.credentials().token(gid)));
    }
}
