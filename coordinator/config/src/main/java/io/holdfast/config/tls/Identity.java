package io.holdfast.config.tls;

import io.holdfast.files.PemFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The certificate and key with which a server or a node identifies itself. Immutable.
 *
 * @param chain its certificate, then those up to an authority
 * @param key   the private key of its certificate
 */
public record Identity(List<X509Certificate> chain, PrivateKey key) {

    private static final Logger LOG = LoggerFactory.getLogger(Identity.class);
    private static final byte[] SAMPLE = "sample".getBytes(StandardCharsets.US_ASCII);

    public Identity {
        chain = List.copyOf(chain);
    }

    /** @throws IOException if the files contain no usable certificate and key; the message says why */
    public static Identity read(Path certificate, Path key) throws IOException {
        Identity identity = new Identity(PemFile.certificates(certificate), PemFile.key(key));
        identity.requireUsable();
        return identity;
    }

    /**
     * An expired certificate is only logged: some clients do not check the date, and refusing to start would not help.
     *
     * @throws IOException if certificate and key do not belong together; the message says so
     */
    public void requireUsable() throws IOException {
        if (!belongsTo(chain.getFirst())) {
            throw new IOException(chain.stream().anyMatch(this::belongsTo)
                    ? "the certificate that matches the key must come first in the file"
                    : "the certificate does not match the key");
        }
        Instant end = chain.getFirst().getNotAfter().toInstant();
        if (end.isBefore(Instant.now())) {
            LOG.atError().addKeyValue("certificate", chain.getFirst().getSubjectX500Principal().getName())
                    .addKeyValue("expired", end)
                    .log("a certificate has expired: clients that verify it cannot connect. Replace it");
        }
    }

    /** Whether the certificate verifies a signature of the key. */
    private boolean belongsTo(X509Certificate certificate) {
        try {
            Signature signature = Signature
                    .getInstance(key.getAlgorithm().equals("RSA") ? "SHA256withRSA" : "SHA256withECDSA");
            signature.initSign(key);
            signature.update(SAMPLE);
            byte[] signed = signature.sign();
            signature.initVerify(certificate);
            signature.update(SAMPLE);
            return signature.verify(signed);
        } catch (GeneralSecurityException e) {
            // The key is of another type.
            return false;
        }
    }

    /** Whether one of these authorities has signed the certificate, or is its owner. */
    public boolean isSignedBy(List<X509Certificate> authorities) {
        return chain.stream().anyMatch(certificate -> authorities.stream().anyMatch(authority -> {
            try {
                certificate.verify(authority.getPublicKey());
                return true;
            } catch (GeneralSecurityException e) {
                return false;
            }
        }));
    }
}
