package io.holdfast.admin.health;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The result for one risk. It names the risk by text, because a newer server may report one that this build does not know.
 *
 * @param notes what was not checked, and why
 */
public record CheckResult(String id, String name, String title, Status status, List<Finding> findings,
        int omittedFindings, List<String> notes) {

    /** Keeps a report readable; further findings are only counted. */
    static final int MAX_FINDINGS = 100;

    public CheckResult {
        findings = List.copyOf(findings);
        notes = List.copyOf(notes);
    }

    /** In order of severity. */
    public enum Status {
        CLEAN,
        /** All or part of the check needs further input or a longer history. */
        SKIPPED,
        /** Data that the check needs could not be read. */
        INCOMPLETE,
        FOUND;

        public String wireName() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public static Builder of(Risk risk) {
        return new Builder(risk);
    }

    public int findingCount() {
        return findings.size() + omittedFindings;
    }

    /** Collects findings and notes, without duplicates. A result without either is clean. */
    public static final class Builder {

        private final Risk risk;
        private final Set<Finding> findings = new LinkedHashSet<>();
        private final Set<String> notes = new LinkedHashSet<>();
        private Status status = Status.CLEAN;

        private Builder(Risk risk) {
            this.risk = risk;
        }

        public Builder find(String subject, String message, String advice) {
            return find(subject, message, advice, null);
        }

        public Builder find(String subject, String message, String advice, @Nullable ShellCommand command) {
            findings.add(new Finding(subject, message, advice, command));
            return raise(Status.FOUND);
        }

        /** See {@link Status#INCOMPLETE}. */
        public Builder incomplete(String why) {
            notes.add(why);
            return raise(Status.INCOMPLETE);
        }

        /** See {@link Status#SKIPPED}. */
        public Builder skip(String why) {
            notes.add(why);
            return raise(Status.SKIPPED);
        }

        private Builder raise(Status other) {
            if (other.compareTo(status) > 0) {
                status = other;
            }
            return this;
        }

        public CheckResult build() {
            return new CheckResult(risk.id(), risk.wireName(), risk.title(), status,
                    findings.stream().limit(MAX_FINDINGS).toList(), Math.max(0, findings.size() - MAX_FINDINGS),
                    notes.stream().limit(MAX_FINDINGS).toList());
        }
    }
}
