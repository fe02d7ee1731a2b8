package io.holdfast.cli.doctor;

import io.holdfast.admin.health.CheckResult;
import io.holdfast.admin.health.Finding;
import io.holdfast.admin.health.Risk;
import io.holdfast.runtime.process.ShellText;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** The risks and findings that the user has accepted. They count as skipped, never as clean. */
final class IgnoredFindings {

    private final Set<String> selectors;

    IgnoredFindings(List<String> selectors) {
        this.selectors = Set.copyOf(selectors);
    }

    static final class Selector implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            List<String> ids = Arrays.stream(Risk.values()).map(Risk::id).toList();
            if (!ids.contains(text.split("=", 2)[0])) {
                throw new TypeConversionException("'" + ShellText.oneLine(text)
                        + "' names no risk; allowed: RISK or RISK=SUBJECT, with one of " + String.join(", ", ids));
            }
            return text;
        }
    }

    CheckResult apply(CheckResult check) {
        if (selectors.contains(check.id())) {
            return new CheckResult(check.id(), check.name(), check.title(), CheckResult.Status.SKIPPED, List.of(), 0,
                    List.of("Excluded by --ignore."));
        }
        List<Finding> kept = check.findings().stream()
                .filter(finding -> !selectors.contains(check.id() + "=" + finding.subject())).toList();
        if (kept.size() == check.findings().size()) {
            return check;
        }
        // The findings may have outranked an incomplete check.
        CheckResult.Status without = check.notes().isEmpty()
                ? CheckResult.Status.SKIPPED
                : CheckResult.Status.INCOMPLETE;
        return new CheckResult(check.id(), check.name(), check.title(),
                kept.size() + check.omittedFindings() > 0 ? check.status() : without, kept, check.omittedFindings(),
                Stream.concat(check.notes().stream(), Stream.of("Some findings are excluded by --ignore.")).toList());
    }
}
