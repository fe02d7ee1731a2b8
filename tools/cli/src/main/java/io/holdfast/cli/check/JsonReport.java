package io.holdfast.cli.check;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.check.Finding;
import io.holdfast.check.Report;
import io.holdfast.cli.client.Json;

/** A report for programs. */
final class JsonReport {

    private JsonReport() {
    }

    static ObjectNode of(Report report) {
        ObjectNode json = Json.object().put("participant", report.subject()).put("kept", report.isKept())
                .put("sequences", report.sequences());
        ArrayNode broken = json.putArray("broken");
        for (Finding finding : report.findings()) {
            ObjectNode rule = broken.addObject().put("rule", finding.rule().name())
                    .put("title", finding.rule().title(report.mode()))
                    .put("advice", finding.rule().advice(report.mode()));
            ArrayNode calls = rule.putArray("calls");
            for (Finding.Line line : finding.lines()) {
                ObjectNode call = calls.addObject().put("call", line.call()).put("answer", line.reply());
                line.amounts().toMap().forEach(call.putObject("amounts")::put);
                call.put("expected", line.expected());
            }
        }
        report.notes().forEach(json.putArray("notChecked")::add);
        return json;
    }
}
