package io.holdfast.move.report;

import io.holdfast.files.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;

/** Signs with Ed25519, so that {@code openssl} verifies. */
public final class Signature {

    private Signature() {
    }

    /**
     * Reads the private key that {@code openssl genpkey -algorithm ed25519} has made.
     *
     * @throws IOException if it is no such key
     */
    public static PrivateKey key(Path file) throws IOException {
        String pem;
        try {
            pem = TextFile.read(file).replaceAll("-----[A-Z ]+-----", "").replaceAll("\\s", "");
        } catch (IOException e) {
            throw new IOException("the key " + file + " cannot be read: " + e.getMessage(), e);
        }
        try {
            return KeyFactory.getInstance("Ed25519").generatePrivate(new PKCS8EncodedKeySpec(Base64.getDecoder()
                    .decode(pem)));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(file + " is not an Ed25519 private key. To create one:"
                    + " openssl genpkey -algorithm ed25519 -out " + file, e);
        }
    }

    /** The signature of a text. */
    public static byte[] of(byte[] text, PrivateKey key) {
        try {
            java.security.Signature signature = java.security.Signature.getInstance("Ed25519");
            signature.initSign(key);
            signature.update(text);
            return signature.sign();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every Java signs with Ed25519", e);
        }
    }
}
