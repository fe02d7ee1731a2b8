package io.holdfast.router;

import io.holdfast.router.journal.Note;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** One run of a flow. For one thread. */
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

    /** The gid to begin with: the same in every attempt of a request. */
    public String gid() {
        return gid;
    }

    /** The upstream that the rules have chosen. */
    public String upstream() {
        return upstream;
    }

    /** Whether this is a copy for the stage: take its addresses, and end as {@link #original} says. */
    public boolean shadow() {
        return isShadow;
    }

    /** What the client of the original was told. Only a copy has one. */
    public Told original() {
        return original;
    }

    /** Names a whole number that both engines have to agree about, for example {@code cents}. */
    public Attempt fact(String name, long value) {
        return put(name, Long.toString(value));
    }

    /** Names a short text without blanks that both engines have to agree about. No times and no fractions: they are written in many ways. */
    public Attempt fact(String name, String value) {
        if (!VALUE.matcher(value).matches()) {
            throw new IllegalArgumentException("fact " + name + "=\"" + value
                    + "\" is not allowed; allowed: 1 to 64 characters without blanks and =");
        }
        return put(name, value);
    }

    private Attempt put(String name, String value) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("the name of a fact is \"" + name
                    + "\"; allowed: small letters, digits and _, beginning with a letter, for example cents");
        }
        facts.put(name, value);
        if (facts().length() > Note.MAX_FACTS) {
            throw new IllegalArgumentException("the facts of " + gid + " have over " + Note.MAX_FACTS
                    + " characters together; allowed: " + Note.MAX_FACTS);
        }
        return this;
    }

    /** All facts in one text: the value of the label {@code facts} at Holdfast, and of the field {@code facts} in dtm's custom data. */
    public String facts() {
        StringBuilder text = new StringBuilder();
        facts.forEach(
                (name, value) -> text.append(text.length() == 0 ? "" : " ").append(name).append('=').append(value));
        return text.toString();
    }
}
