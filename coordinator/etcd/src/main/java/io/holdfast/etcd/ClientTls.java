package io.holdfast.etcd;

import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/** Builds a TLS context from the PEM files of an address. */
final class ClientTls {

    private static final Pattern PRIVATE_KEY = Pattern
            .compile("-----BEGIN (RSA |EC )?PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END");
    private static final byte[] DER_VERSION_ZERO = {2, 1, 0};
    private static final byte DER_SEQUENCE = 0x30;
    private static final byte DER_OCTET_STRING = 4;

    private ClientTls() {
    }

    /** @throws IllegalArgumentException if a file is unusable */
    static SslContext context(EtcdAddress.Tls files) {
        SslContextBuilder builder = GrpcSslContexts.forClient();
        if (files.ca() != null) {
            builder.trustManager(certificates(files.ca()));
        }
        if (files.cert() != null && files.key() != null) {
            X509Certificate[] chain = certificates(files.cert());
            builder.keyManager(privateKey(files.key(), chain[0].getPublicKey()), chain);
        }
        try {
            return builder.build();
        } catch (SSLException e) {
            throw new IllegalArgumentException("cannot set up TLS for etcd: " + e.getMessage(), e);
        }
    }

    private static X509Certificate[] certificates(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            var certificates = CertificateFactory.getInstance("X.509").generateCertificates(in);
            if (certificates.isEmpty()) {
                throw new CertificateException("empty file");
            }
            return certificates.toArray(X509Certificate[]::new);
        } catch (IOException | CertificateException e) {
            throw new IllegalArgumentException(
                    "cannot load the etcd certificate " + file + "; allowed: a readable file of PEM certificates", e);
        }
    }

    private static PrivateKey privateKey(Path file, PublicKey publicKey) {
        try {
            Matcher pem = PRIVATE_KEY.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
            if (!pem.find()) {
                throw new InvalidKeySpecException("no unencrypted key");
            }
            byte[] key = Base64.getMimeDecoder().decode(pem.group(2));
            return KeyFactory.getInstance(publicKey.getAlgorithm())
                    .generatePrivate(new PKCS8EncodedKeySpec(pem.group(1) == null ? key : toPkcs8(key, publicKey)));
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw new IllegalArgumentException("cannot load the etcd client key " + file
                    + "; allowed: a readable, unencrypted PEM key that matches the certificate", e);
        }
    }

    /**
     * Wraps a PKCS #1 or SEC 1 key, which cfssl and kubeadm write but Java cannot read. The envelope only adds the algorithm identifier,
     * which is also the first element of the public key.
     */
    private static byte[] toPkcs8(byte[] key, PublicKey publicKey) {
        byte[] info = publicKey.getEncoded();
        int start = 2 + (info[1] < 0 ? info[1] & 0x7f : 0);
        byte[] algorithm = Arrays.copyOfRange(info, start, start + 2 + info[start + 1]);
        return der(DER_SEQUENCE, DER_VERSION_ZERO, algorithm, der(DER_OCTET_STRING, key));
    }

    private static byte[] der(byte tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        ByteBuffer out = ByteBuffer.allocate(length + 4).put(tag);
        if (length > 0xff) {
            out.put((byte) 0x82).put((byte) (length >> Byte.SIZE));
        } else if (length > 0x7f) {
            out.put((byte) 0x81);
        }
        out.put((byte) length);
        Arrays.stream(parts).forEach(out::put);
        return Arrays.copyOf(out.array(), out.position());
    }
}
