package io.holdfast.engine;

import java.util.regex.Pattern;

/** Removes credentials from error texts before they are stored. dtm's Go client quotes URLs that contain the coordinator's own. */
public final class ErrorTexts {

    /** A named token, or the password of a plain or percent-encoded URL. */
    private static final Pattern CREDENTIAL = Pattern
            .compile("hf_\\p{XDigit}{64}|(://[^\\s/:@]{0,64}:)[^\\s/@\"]{1,512}(?=@)"
                    + "|(%3A%2F%2F[\\w.-]{0,64}%3A)[^\\s&]{1,512}?(?=%40)");

    private ErrorTexts() {
    }

    public static String redact(String text) {
        return text.isEmpty() ? text : CREDENTIAL.matcher(text).replaceAll("$1$2***");
    }
}
