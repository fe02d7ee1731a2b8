package io.holdfast.agent.protocol;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What the agent stores at the start of a branch's JSON data, which the server returns with phase 2. The client ignores such members. */
public enum BranchNote {

    FENCE_LOCATION("holdfastFence"),
    FENCE_TABLE("holdfastFenceTable"),
    UNDO_LOCATION("holdfastUndo"),
    UNDO_TABLE("holdfastUndoTable");

    private static final Pattern QUOTES = Pattern.compile("[\"`\\\\]");

    private final String prefix;
    private final Pattern stored;

    BranchNote(String member) {
        prefix = "\"" + member + "\":\"";
        stored = Pattern.compile("\\{(?:\"holdfast\\w++\":\"[^\"]*+\",)*?" + prefix + "([^\"]*+)");
    }

    /** @param data null, or a JSON object with at least one member */
    public String addTo(@Nullable String data, String value) {
        return "{" + prefix + unquote(value) + (data == null ? "\"}" : "\"," + data.substring(1));
    }

    public Optional<String> in(String data) {
        Matcher member = stored.matcher(data);
        return member.lookingAt() ? Optional.of(member.group(1)) : Optional.empty();
    }

    /** The stored value, if there is one and it is not the given one. */
    public Optional<String> differingFrom(String value, String data) {
        return in(data).filter(original -> !original.equals(unquote(value)));
    }

    private static String unquote(String value) {
        return QUOTES.matcher(value).replaceAll("");
    }
}
