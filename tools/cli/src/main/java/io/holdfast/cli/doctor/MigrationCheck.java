package io.holdfast.cli.doctor;

import io.holdfast.admin.health.CheckResult;
import io.holdfast.admin.health.Risk;
import io.holdfast.admin.health.ShellCommand;
import io.holdfast.migration.MigrationException;
import io.holdfast.move.MigrationReview;
import io.holdfast.runtime.process.ShellText;
import java.io.PrintWriter;
import java.nio.file.Path;

/** Reports the mismatches in a migration's journal. */
final class MigrationCheck {

    private MigrationCheck() {
    }

    /** @param err receives the cause of a failure, which may quote the file and so stays out of the report */
    static CheckResult run(Path file, PrintWriter err) {
        CheckResult.Builder result = CheckResult.of(Risk.MIGRATION);
        MigrationReview review;
        try {
            review = MigrationReview.read(file);
        } catch (MigrationException e) {
            err.println("--move: " + ShellText.oneLine(String.valueOf(e.getMessage())));
            return result.incomplete("The migration's settings or journal could not be read.").build();
        }
        for (String gid : review.gids()) {
            result.find(gid, "The request needs manual review.",
                    "See why with holdfast migrate status. Correct the business data, then record the review.",
                    ShellCommand.of("holdfast", "migrate", "settle", "--file=" + file, "--reason").variable("REASON")
                            .then("--", gid));
        }
        if (review.mismatches() > review.gids().size()) {
            result.incomplete("Only " + review.gids().size() + " of " + review.mismatches() + " mismatches were read.");
        }
        if (!review.isCurrent()) {
            result.incomplete("No migration controller is looking for new mismatches. Start holdfast migrate guard.");
        }
        return result.build();
    }
}
