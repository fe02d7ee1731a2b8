package io.holdfast.router.internal;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The reasons that engines keep, as words for programs. */
public final class Reasons {

    private static final Pattern CODE = Pattern.compile("\\[([A-Za-z0-9_.-]{1,64})].*", Pattern.DOTALL);
    private static final Pattern WORD = Pattern.compile("[A-Za-z0-9_.-]{1,64}");

    private Reasons() {
    }

    public static String word(String reason) {
        Matcher code = CODE.matcher(reason);
        if (code.matches()) {
            return code.group(1);
        }
        return WORD.matcher(reason).matches() ? reason : "rolled_back";
    }
}
