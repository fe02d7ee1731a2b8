package io.holdfast.cli.client;

import io.holdfast.auth.AccessToken;
import io.holdfast.config.ConfigException;
import io.holdfast.files.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds the token of a command. */
final class ClientToken {

    private static final String VARIABLE = "HOLDFAST_TOKEN";

    private ClientToken() {
    }

    /**
     * Reads the token from a file, or else from the environment; null if there is none. If there are several, one per line, it is the
     * first.
     *
     * @throws ClientException if it cannot be read or is none; the message does not contain it
     */
    static @Nullable String read(@Nullable Path file, Function<String, @Nullable String> environment)
            throws ClientException {
        if (file == null) {
            String value = environment.apply(VARIABLE);
            return value == null ? null : checked(value, "the variable " + VARIABLE);
        }
        String text;
        try {
            text = TextFile.read(file);
        } catch (IOException e) {
            throw new ClientException("the token cannot be read from " + file + ": " + e.getMessage());
        }
        return checked(text, file.toString());
    }

    /** An invalid token may be a valid one with a typing error, so the message does not show it. */
    private static String checked(String text, String from) throws ClientException {
        String token = text.strip();
        if (token.lines().count() > 1) {
            try {
                return new AccessToken(token).value();
            } catch (ConfigException e) {
                token = "";
            }
        }
        if (token.isEmpty() || !token.chars().allMatch(c -> c > ' ' && c < 0x7f)) {
            throw new ClientException(
                    "no valid token in " + from + ": expected one line of visible ASCII characters");
        }
        return token;
    }
}
