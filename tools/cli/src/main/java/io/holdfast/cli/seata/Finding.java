package io.holdfast.cli.seata;

import io.holdfast.runtime.process.ShellText;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** The result of examining one table, address or server. */
record Finding(Status status, String text) {

    /** Enough to start an investigation. */
    static final int MAX_EXAMPLES = 5;

    /** In ascending severity. */
    enum Status {
        OK, NOTE, DEFECT, BLOCKED, ERROR;

        int exitCode() {
            return switch (this) {
                case OK, NOTE -> 0;
                case DEFECT, BLOCKED -> 1;
                case ERROR -> 3;
            };
        }
    }

    /** Blocks the switch if there is any xid, and names the first ones. */
    static Finding ofXids(String subject, String what, List<String> xids) {
        if (xids.isEmpty()) {
            return new Finding(Status.OK, subject + ": no " + what);
        }
        return new Finding(Status.BLOCKED, subject + ": " + what + ": "
                + String.join(", ", xids.stream().limit(MAX_EXAMPLES).toList())
                + (xids.size() > MAX_EXAMPLES ? " and more" : ""));
    }

    static Status worst(List<Finding> findings) {
        return findings.stream().map(Finding::status).max(Comparator.naturalOrder()).orElse(Status.OK);
    }

    String line() {
        return String.format(Locale.ROOT, "%-8s%s", status, ShellText.oneLine(text));
    }
}
