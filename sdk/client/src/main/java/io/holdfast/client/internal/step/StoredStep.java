package io.holdfast.client.internal.step;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.client.internal.link.ReceivedSignal;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The text that is stored for a completed step: a header that tells whether it had an undo, and its result. Releases share this format, so the
 * header keeps the room in which earlier ones store hashes, and the lines that they put after it are skipped.
 */
public record StoredStep(String text) {

    private static final String WITH_UNDO = "+";
    private static final String WITHOUT_UNDO = "~";
    /** No JSON value begins with one of these. */
    private static final String HEADER_MARKS = WITH_UNDO + WITHOUT_UNDO + "#";
    private static final String SKIPPED_LINE_MARKS = "=?&!%";
    /** Earlier releases continue this mark with a gid, which contains no tab. */
    private static final String SIGNAL_LINE = "&\t";
    private static final String UNUSED = "0".repeat(48);

    /** @param signal what a wait has taken; null for none */
    public static StoredStep of(boolean hasUndo, @Nullable ReceivedSignal signal, String result) {
        String line = signal == null
                ? ""
                : SIGNAL_LINE + URLEncoder.encode(signal.name(), UTF_8) + " " + URLEncoder.encode(signal.id(), UTF_8)
                        + "\n";
        return new StoredStep((hasUndo ? WITH_UNDO : WITHOUT_UNDO) + UNUSED + line + result);
    }

    /** Empty unless the step is a wait that has taken a signal. */
    public Optional<ReceivedSignal> signal() {
        int start = 1 + UNUSED.length();
        if (!hasHeader() || !text.startsWith(SIGNAL_LINE, start)) {
            return Optional.empty();
        }
        String[] parts = text.substring(start + SIGNAL_LINE.length(), text.indexOf('\n', start)).split(" ", 2);
        return Optional.of(new ReceivedSignal(URLDecoder.decode(parts[0], UTF_8), URLDecoder.decode(parts[1], UTF_8)));
    }

    String result() {
        int start = hasHeader() ? 1 + UNUSED.length() : 0;
        while (isMarked(start, SKIPPED_LINE_MARKS)) {
            start = text.indexOf('\n', start) + 1;
        }
        return text.substring(start);
    }

    /** Without a header, a null result is stored in the same way. */
    boolean hadNoResult() {
        return hasHeader() && result().isEmpty();
    }

    /** Another release has recorded the step, which then did something else than this one would revert. */
    public void requireSameUndoing(String name, boolean hasUndo) {
        if (text.startsWith(hasUndo ? WITHOUT_UNDO : WITH_UNDO)) {
            throw new IllegalStateException("step \"" + name + "\" had "
                    + (hasUndo ? "no undo when it ran, but has one" : "an undo when it ran, but has none")
                    + " in this version. The workflow waits for an instance with the previous version. Use a new"
                    + " branch name for a changed workflow");
        }
    }

    private boolean hasHeader() {
        return isMarked(0, HEADER_MARKS);
    }

    private boolean isMarked(int index, String marks) {
        return index < text.length() && marks.indexOf(text.charAt(index)) >= 0;
    }
}
