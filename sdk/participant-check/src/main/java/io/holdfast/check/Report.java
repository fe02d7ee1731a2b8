package io.holdfast.check;

import io.holdfast.api.Mode;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * The result of a check. {@link #toString()} returns a human-readable report.
 *
 * @param subject   the name of the participant
 * @param findings  one for each violated rule, in rule order
 * @param notes     the checks that were skipped, and why
 * @param sequences the number of call sequences that were run
 * @param moved     the names of the amounts that the calls changed
 */
public record Report(String subject, Mode mode, List<Finding> findings, List<String> notes, int sequences,
        Set<String> moved) {

    /** Of one finding. */
    private static final int MOST_LINES = 10;

    public Report {
        findings = List.copyOf(findings);
        notes = List.copyOf(notes);
        moved = Set.copyOf(moved);
    }

    /** Returns true if no rule was violated. */
    public boolean isKept() {
        return findings.isEmpty();
    }

    @Override
    public String toString() {
        int rules = Rule.of(mode).size();
        StringBuilder text = new StringBuilder(subject).append(": ");
        if (isKept() && notes.isEmpty()) {
            text.append("all ").append(rules).append(" rules passed in ").append(sequences).append(" sequences\n");
        } else if (isKept()) {
            text.append("no violations in ").append(sequences).append(" sequences, but some checks were skipped\n");
        } else {
            text.append(findings.size()).append(" of ").append(rules).append(" rules violated\n");
        }
        findings.forEach(finding -> append(text, finding));
        notes.forEach(note -> text.append("Not checked: ").append(note).append('\n'));
        return text.toString();
    }

    private void append(StringBuilder text, Finding finding) {
        text.append(String.format("%-4s%s\n", finding.rule(), finding.rule().title(mode)));
        List<Finding.Line> lines = finding.lines();
        int from = lines.size() > MOST_LINES ? lines.size() - MOST_LINES : 0;
        if (from > 0) {
            text.append("    ...\n");
        }
        int widestCall = widest(lines, line -> line.reply().isEmpty() ? "" : line.call());
        int widest = widest(lines, line -> withReply(line, widestCall));
        for (int i = from; i < lines.size(); i++) {
            Finding.Line line = lines.get(i);
            text.append(String.format("    %d %-" + widest + "s   %s", i + 1, withReply(line, widestCall),
                    line.amounts().words(name -> moved.isEmpty() || moved.contains(name), "  ")));
            if (!line.expected().isEmpty()) {
                text.append("    expected ").append(line.expected());
            }
            text.append('\n');
        }
        text.append("    ").append(finding.rule().advice(mode)).append('\n');
    }

    private static String withReply(Finding.Line line, int widestCall) {
        return line.reply().isEmpty()
                ? line.call()
                : line.call() + " ".repeat(widestCall - line.call().length()) + " -> " + line.reply();
    }

    private static int widest(List<Finding.Line> lines, Function<Finding.Line, String> text) {
        return lines.stream().mapToInt(line -> text.apply(line).length()).max().orElse(1);
    }
}
