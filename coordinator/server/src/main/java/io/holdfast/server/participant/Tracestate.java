package io.holdfast.server.participant;

import java.util.regex.Pattern;

/** The vendor data of a W3C trace context. It is passed on unchanged, among the headers of the transaction. */
public final class Tracestate {

    public static final String HEADER = "tracestate";

    /** The length that every system must support. */
    private static final int MAX_CHARS = 512;
    private static final int MAX_MEMBERS = 32;
    private static final Pattern MEMBER = Pattern
            .compile("[ \\t]*([a-z0-9][a-z0-9_*/@-]{0,255}=[\\x20-\\x2b\\x2d-\\x3c\\x3e-\\x7e]{1,256})?[ \\t]*");

    private Tracestate() {
    }

    static boolean isValid(String state) {
        if (state.isBlank() || state.length() > MAX_CHARS) {
            return false;
        }
        String[] members = state.split(",", -1);
        for (String member : members) {
            if (members.length > MAX_MEMBERS || !MEMBER.matcher(member).matches()) {
                return false;
            }
        }
        return true;
    }
}
