package io.holdfast.api.internal;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** The signature of the header {@code holdfast-context}. For the client library and the coordinator. */
public final class ContextSignature {

    private static final String ALGORITHM = "HmacSHA256";
    private static final int BYTES = 16;

    private ContextSignature() {
    }

    /** Signs {@code content} with a token of the coordinator. */
    public static String of(String content, String token) {
        return of(content, token.getBytes(StandardCharsets.UTF_8));
    }

    static String of(String content, byte[] key) {
        return HexFormat.of().formatHex(hmac(key, content), 0, BYTES);
    }

    static byte[] hmac(byte[] key, String content) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(key, ALGORITHM));
            return mac.doFinal(content.getBytes(StandardCharsets.UTF_8));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not provide " + ALGORITHM, e);
        }
    }

    /** Compares in constant time. */
    public static boolean matches(String signature, String content, String token) {
        return isEqual(of(content, token), signature);
    }

    static boolean isEqual(String expected, String signature) {
        return MessageDigest.isEqual(expected.getBytes(StandardCharsets.US_ASCII),
                signature.getBytes(StandardCharsets.US_ASCII));
    }
}
