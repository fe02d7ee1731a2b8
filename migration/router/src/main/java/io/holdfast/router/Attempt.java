package io.holdfast.router;

import io.holdfast.router.internal.journal.Note;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The context of one execution of a {@link Flow}. Not thread-safe. */
public final class Attempt {

    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9_]{0,30}");
    private static final Pattern VALUE = Pattern.compile("[^\\s=\\p{Cntrl}]{1,64}");

    private final String gid;
    private final String upstream;
    private final Told original;
    private final boolean isShadow;
    private final Map<String, String> facts = new TreeMap<>();

    Attempt(String gid, String upstream) {
        this(gid, upstream, Told.unknown(), false);
    }

    /** @param original what the client of the original was told */
    Attempt(String gid, String upstream, Told original, boolean isShadow) {
        this.gid = gid;
        this.upstream = upstream;
        this.original = original;
        this.isShadow = isShadow;
    }

    /** Returns the gid that the flow must use. It is the same for every attempt of a request on this upstream. */
    public String gid() {
        return gid;
    }

    /** Returns the name of the selected upstream. */
    public String upstream() {
        return upstream;
    }

    /**
     * Returns whether this is a shadow request. If so, the flow must call only staging systems, and commit or roll back as the {@link
     * #original} did.
     */
    public boolean shadow() {
        return isShadow;
    }

    /** Returns the outcome of the production request if this is a shadow request; otherwise {@link Told#unknown}. */
    public Told original() {
        return original;
    }

    /**
     * Records a business value, such as an amount in cents, that reconciliation compares between the journal and the engine.
     *
     * @param name up to 31 lowercase letters, digits and underscores, starting with a letter
     * @throws IllegalArgumentException if the name is invalid or all facts together exceed 200 characters
     */
    public Attempt fact(String name, long value) {
        return put(name, Long.toString(value));
    }

    /**
     * Records a text value; see {@link #fact(String, long)}. Avoid timestamps and decimals, because values are compared as text.
     *
     * @param value 1 to 64 characters without whitespace or {@code =}
     */
    public Attempt fact(String name, String value) {
        if (!VALUE.matcher(value).matches()) {
            throw new IllegalArgumentException("fact " + name + "=\"" + value
                    + "\" is not allowed; allowed: 1 to 64 characters without whitespace or =");
        }
        return put(name, value);
    }

    private Attempt put(String name, String value) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("invalid fact name \"" + name
                    + "\"; allowed: up to 31 lowercase letters, digits and _, starting with a "
                    + "letter, for example cents");
        }
        facts.put(name, value);
        if (facts().length() > Note.MAX_FACTS) {
            throw new IllegalArgumentException(
                    "the facts of " + gid + " total " + facts().length() + " characters; allowed: " + Note.MAX_FACTS);
        }
        return this;
    }

    /**
     * Returns all facts as one string. Pass it to Holdfast as the label {@code facts}, or to dtm as the field {@code facts} of {@code
     * custom_data}.
     */
    public String facts() {
        StringBuilder text = new StringBuilder();
        facts.forEach(
                (name, value) -> text.append(text.length() == 0 ? "" : " ").append(name).append('=').append(value));
        return text.toString();
    }
}
