package io.holdfast.redis.internal;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** The scripts that Redis runs. Their first lines say what they do. */
enum Script {
    AMOUNT("amount"), LOAD("load"), TAKE("take"), RESTORE("restore"), BRANCH("branch"), ID("id"), TOUCH("touch");

    private final String text;
    private final String digest;

    Script(String name) {
        text = source("server") + "return guarded(function(ARGV)\n" + source(name) + "end)\n";
        try {
            digest = HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-1").digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this JVM does not provide SHA-1", e);
        }
    }

    private static String source(String name) {
        try (InputStream in = Script.class.getResourceAsStream(name + ".lua")) {
            if (in == null) {
                throw new IllegalStateException("the module holdfast-redis lacks " + name + ".lua");
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String text() {
        return text;
    }

    /** The name by which Redis remembers it. */
    String digest() {
        return digest;
    }
}
