package io.holdfast.admin.monitoring;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.admin.json.ApiJson;
import io.holdfast.api.Operation;
import io.holdfast.core.Branch;
import io.holdfast.core.CallSummary;
import io.holdfast.core.Transaction;
import io.holdfast.engine.CallHistory;
import io.holdfast.protocol.Answers;
import java.time.Instant;
import java.util.List;

/** Writes attempts and participants as the OpenAPI document describes them. */
final class CallJson {

    private CallJson() {
    }

    static ObjectNode attempts(Transaction transaction, CallHistory.Attempts recorded) {
        ObjectNode body = Answers.object().put("gid", transaction.gid()).put("complete", recorded.complete());
        putTime(body, "since", recorded.sinceWallMillis());
        ArrayNode attempts = body.putArray("attempts");
        for (CallHistory.Attempt attempt : recorded.attempts()) {
            ObjectNode json = attempts.addObject().put("branchId", attempt.branchId())
                    .put("operation", attempt.operation().wireName())
                    .put("number", attempt.number()).put("tookMillis", attempt.tookMillis())
                    .put("result", ApiJson.name(attempt.result()));
            putTime(json, "at", attempt.startWallMillis());
            putText(json, "error", attempt.error());
        }
        addCompletedCalls(body.putArray("completedCalls"), transaction);
        return body;
    }

    private static void addCompletedCalls(ArrayNode calls, Transaction transaction) {
        for (Branch branch : transaction.branches()) {
            for (Operation operation : transaction.operations()) {
                CallSummary summary = branch.summary(operation);
                if (summary != null) {
                    ObjectNode json = calls.addObject().put("branchId", branch.branchId())
                            .put("operation", operation.wireName())
                            .put("attempts", summary.attempts()).put("lastTookMillis", summary.lastTookMillis());
                    putTime(json, "firstAt", summary.firstStartWallMillis());
                }
            }
        }
    }

    static ObjectNode participants(CallHistory.ParticipantList list) {
        ObjectNode body = Answers.object().put("complete", list.complete());
        putTime(body, "since", list.sinceWallMillis());
        ArrayNode participants = body.putArray("participants");
        for (CallHistory.Participant participant : list.participants()) {
            ObjectNode json = participants.addObject().put("target", participant.target());
            putText(json, "partition", participant.partition());
            CallHistory.OpenBreaker breaker = participant.breaker();
            json.put("breaker", breaker == null ? "closed" : "open");
            if (breaker != null) {
                putTime(json, "openSince", breaker.sinceWallMillis());
                putTime(json, "nextProbeAt", breaker.nextProbeWallMillis());
            }
            json.put("pendingCalls", participant.backlog().calls()).put("inFlight", participant.backlog().inFlight());
            putTime(json, "oldestPendingAt", participant.backlog().oldestWallMillis());
            putTraffic(json, participant.traffic());
            putSeries(json, participant.traffic().minutes());
        }
        return body;
    }

    private static void putTraffic(ObjectNode json, CallHistory.Traffic traffic) {
        CallHistory.Attempt last = traffic.last();
        if (last != null) {
            json.put("lastResult", ApiJson.name(last.result()));
            putText(json, "lastError", last.error());
        }
        putTime(json, "failingSince", traffic.failingSinceWallMillis());
        CallHistory.Minute minute = traffic.minutes().getLast();
        json.put("callsLastMinute", minute.calls()).put("failedLastMinute", minute.failed()).put("latency",
                ApiJson.name(traffic.trend()));
        CallHistory.Latency recent = minute.latency();
        if (recent != null) {
            json.put("p50Millis", recent.p50Millis()).put("p95Millis", recent.p95Millis());
        }
        CallHistory.Latency baseline = traffic.baseline();
        if (baseline != null) {
            json.put("baselineP50Millis", baseline.p50Millis()).put("baselineP95Millis", baseline.p95Millis());
            putTime(json, "baselineAt", baseline.endWallMillis());
        }
    }

    private static void putSeries(ObjectNode json, List<CallHistory.Minute> minutes) {
        ArrayNode calls = json.putArray("callsPerMinute");
        ArrayNode failed = json.putArray("failedPerMinute");
        ArrayNode p95 = json.putArray("p95MillisPerMinute");
        for (CallHistory.Minute minute : minutes) {
            CallHistory.Latency latency = minute.latency();
            calls.add(minute.calls());
            failed.add(minute.failed());
            p95.add(latency == null ? -1 : latency.p95Millis());
        }
    }

    private static void putTime(ObjectNode json, String field, long wallMillis) {
        if (wallMillis != 0) {
            json.put(field, Instant.ofEpochMilli(wallMillis).toString());
        }
    }

    private static void putText(ObjectNode json, String field, String text) {
        if (!text.isEmpty()) {
            json.put(field, text);
        }
    }
}
