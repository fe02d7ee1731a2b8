package io.holdfast.cli.doctor;

import io.holdfast.admin.health.CheckResult;
import io.holdfast.admin.health.Finding;
import io.holdfast.admin.health.HealthReport;
import io.holdfast.runtime.process.ShellText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats a health report for a terminal. */
final class ReportText {

    private static final String INDENT = "     ";

    private ReportText() {
    }

    static List<String> lines(HealthReport report) {
        List<String> lines = new ArrayList<>();
        Map<String, List<String>> risksByNote = new LinkedHashMap<>();
        for (CheckResult check : report.checks()) {
            if (check.findingCount() > 0) {
                addFindings(check, lines);
            }
            check.notes().forEach(note -> risksByNote.computeIfAbsent(note, _ -> new ArrayList<>()).add(check.id()));
        }
        if (!report.recommendations().isEmpty()) {
            lines.add("Recommended:");
            report.recommendations().forEach(finding -> add(finding, lines));
        }
        if (!risksByNote.isEmpty()) {
            lines.add("Not checked, or only in part:");
            risksByNote.forEach((note, risks) -> lines.add(heading(String.join(", ", risks), note)));
            lines.add("");
        }
        lines.add("Risks: " + Stream.of(CheckResult.Status.FOUND, CheckResult.Status.CLEAN,
                CheckResult.Status.INCOMPLETE, CheckResult.Status.SKIPPED)
                .map(status -> report.count(status) + " " + status.wireName()).collect(Collectors.joining(", ")));
        return lines.stream().map(ShellText::oneLine).toList();
    }

    private static void addFindings(CheckResult check, List<String> lines) {
        lines.add(heading(check.id(), check.title()));
        check.findings().forEach(finding -> add(finding, lines));
        if (check.omittedFindings() > 0) {
            lines.addAll(List.of(INDENT + "and " + check.omittedFindings() + " more", ""));
        }
    }

    private static void add(Finding finding, List<String> lines) {
        lines.add(INDENT + finding.subject() + ": " + finding.message());
        lines.add(INDENT + finding.advice());
        if (finding.command() != null) {
            lines.add(INDENT + "  " + finding.command().text());
        }
        lines.add("");
    }

    private static String heading(String risks, String text) {
        return "%-4s %s".formatted(risks, text);
    }
}
