package io.holdfast.spring.internal.diagnostics;

import io.holdfast.fence.MissingFenceTableException;
import io.holdfast.spring.internal.settings.WrongSetupException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;

/** Explains what Holdfast itself has refused at the start. */
final class SetupFailureAnalyzer implements FailureAnalyzer {

    private static final String CHECK = "[holdfast ";
    private static final Pattern ADVICE = Pattern.compile(".*?\\. ([A-Z].*)", Pattern.DOTALL);

    @Override
    public @Nullable FailureAnalysis analyze(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof WrongSetupException wrong) {
                return new FailureAnalysis(wrong.problem(), wrong.action(), wrong);
            }
            if (cause instanceof MissingFenceTableException missing) {
                return new FailureAnalysis("The table " + missing.table() + " is missing. Participants record their"
                        + " completed operations in it.",
                        missing.isSharded()
                                ? "Create it directly on one shard, and list it in ShardingSphere's rule !SINGLE:\n\n"
                                        + missing.createSql()
                                : "Create it:\n\n" + missing.createSql()
                                        + "\n\nor let the application create it:\n\nholdfast.fence.create=always",
                        missing);
            }
            String message = cause.getMessage();
            if (cause instanceof IllegalArgumentException && message != null && message.startsWith(CHECK)) {
                return new FailureAnalysis(message, advice(message), cause);
            }
        }
        return null;
    }

    /** Each message of a check says what to write in its last sentence, before the name of the type. */
    private static String advice(String message) {
        String text = message.replaceFirst(" \\([^()]*\\)$", "");
        Matcher parts = ADVICE.matcher(text);
        return parts.matches() ? parts.group(1) : text;
    }
}
