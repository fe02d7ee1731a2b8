package io.holdfast.files;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Files with certificates or a key. An error message says what is wrong, with the command that corrects it. */
public final class PemFile {

    private static final String PKCS8 = "PRIVATE KEY";
    private static final String PKCS1 = "RSA PRIVATE KEY";
    private static final String SEC1 = "EC PRIVATE KEY";
    private static final String CERTIFICATE = "CERTIFICATE";
    private static final Pattern BLOCK = Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----",
            Pattern.DOTALL);
    /** Version 0 and the algorithm RSA: PKCS#8 puts these before a key in PKCS#1. */
    private static final byte[] RSA = HexFormat.of().parseHex("020100300d06092a864886f70d0101010500");
    private static final byte[] VERSION_ZERO = {2, 1, 0};
    private static final int SEQUENCE = 0x30;
    private static final int OCTETS = 0x04;

    private PemFile() {
    }

    /**
     * The certificates of a file, at least one.
     *
     * @throws IOException if there are none, or the file cannot be read; the message says why
     */
    public static List<X509Certificate> certificates(Path file) throws IOException {
        if (isBinary(file)) {
            try (InputStream in = Files.newInputStream(file)) {
                return parse(in);
            }
        }
        String text = text(file);
        StringBuilder certificates = new StringBuilder();
        BLOCK.matcher(text).results().filter(block -> block.group(1).equals(CERTIFICATE))
                .forEach(block -> certificates.append(block.group()).append('\n'));
        if (certificates.isEmpty()) {
            throw new IOException(text.contains(PKCS8 + "-----")
                    ? "the file contains a key: the certificate and key files may be swapped"
                    : "the file contains no certificate");
        }
        return parse(new ByteArrayInputStream(certificates.toString().getBytes(StandardCharsets.US_ASCII)));
    }

    private static List<X509Certificate> parse(InputStream in) throws IOException {
        try {
            return CertificateFactory.getInstance("X.509").generateCertificates(in).stream()
                    .map(X509Certificate.class::cast).toList();
        } catch (CertificateException e) {
            throw new IOException("the file is not a valid certificate", e);
        }
    }

    /**
     * The private key of a file, for RSA or elliptic curves: in PKCS#8, or in PKCS#1.
     *
     * @throws IOException if there is none, or the file cannot be read; the message says why
     */
    public static PrivateKey key(Path file) throws IOException {
        Matcher block = keyIn(file);
        byte[] content;
        try {
            content = Base64.getMimeDecoder().decode(block.group(2).strip());
        } catch (IllegalArgumentException e) {
            throw new IOException("the key is damaged", e);
        }
        PKCS8EncodedKeySpec key = new PKCS8EncodedKeySpec(
                block.group(1).equals(PKCS1) ? der(SEQUENCE, RSA, der(OCTETS, content)) : content);
        for (String algorithm : List.of("RSA", "EC")) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(key);
            } catch (GeneralSecurityException e) {
                // Of the other type, or of neither.
            }
        }
        throw new IOException(
                "the key is damaged, or is neither an RSA nor an EC key: generate a new key with openssl"
                        + " genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out " + file
                        + ".pem, and obtain a certificate for it");
    }

    /** As {@link #key(Path)}, but also accepts an EC key in SEC 1 format, as cfssl writes it. The certificate supplies the curve. */
    public static PrivateKey key(Path file, X509Certificate certificate) throws IOException {
        Optional<MatchResult> sec1 = BLOCK.matcher(isBinary(file) ? "" : text(file)).results()
                .filter(block -> block.group(1).equals(SEC1) && !block.group(2).contains("ENCRYPTED")).findFirst();
        if (sec1.isEmpty()) {
            return key(file);
        }
        // The algorithm identifier is the first element of the public key's sequence.
        byte[] publicKey = certificate.getPublicKey().getEncoded();
        int start = 2 + (publicKey[1] < 0 ? publicKey[1] & 0x7f : 0);
        try {
            byte[] algorithm = Arrays.copyOfRange(publicKey, start, start + 2 + publicKey[start + 1]);
            byte[] content = Base64.getMimeDecoder().decode(sec1.get().group(2).strip());
            return KeyFactory.getInstance("EC")
                    .generatePrivate(
                            new PKCS8EncodedKeySpec(der(SEQUENCE, VERSION_ZERO, algorithm, der(OCTETS, content))));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException("the key is damaged or does not match the certificate", e);
        }
    }

    /**
     * Checks a key for a library that reads the file itself and supports PKCS#8 only.
     *
     * @throws IOException if the key is not in PKCS#8, or the file not in plain text
     */
    public static void requirePkcs8(Path file) throws IOException {
        if (keyIn(file).group(1).equals(PKCS1)) {
            throw new IOException("the key is in PKCS#1 format; convert it: " + convert(file, ""));
        }
        requirePlainText(file);
    }

    /**
     * Checks a file for a library that reads it itself.
     *
     * @throws IOException if it is not in plain text
     */
    public static void requirePlainText(Path file) throws IOException {
        if (isBinary(file)) {
            throw new IOException("the file is in DER format; convert it: openssl x509 -inform DER -in " + file
                    + " -out " + file + ".pem");
        }
        if (!Files.readString(file, StandardCharsets.ISO_8859_1).contains("-----BEGIN ")) {
            throw new IOException("the file has an unsupported encoding: save it as UTF-8");
        }
    }

    /** Finds the key, in a readable form. */
    private static Matcher keyIn(Path file) throws IOException {
        if (isBinary(file)) {
            throw new IOException(
                    "the file is in DER or PKCS#12 format; convert it to PEM: " + convert(file, "-inform DER ")
                            + ", or openssl pkcs12 -nodes -nocerts -in " + file + " -out " + file + ".pem");
        }
        String text = text(file);
        Matcher block = BLOCK.matcher(text);
        String other = null;
        while (block.find()) {
            String kind = block.group(1);
            boolean isEncrypted = kind.startsWith("ENCRYPTED") || block.group(2).contains("ENCRYPTED");
            if (isEncrypted) {
                throw new IOException(
                        "the key is encrypted, and the server cannot prompt for a password; decrypt it: "
                                + convert(file, ""));
            }
            if (kind.equals(PKCS8) || kind.equals(PKCS1)) {
                return block;
            }
            other = kind.endsWith(PKCS8) ? kind : other;
        }
        throw new IOException(problem(file, text, other));
    }

    private static String problem(Path file, String text, @Nullable String other) {
        if (other != null) {
            return "the file contains an " + other + "; convert it to PKCS#8: " + convert(file, "");
        }
        return text.contains(CERTIFICATE + "-----")
                ? "the file contains a certificate: the certificate and key files may be swapped"
                : "the file contains no -----BEGIN PRIVATE KEY----- block";
    }

    private static String convert(Path file, String form) {
        return "openssl pkcs8 -topk8 -nodes " + form + "-in " + file + " -out " + file + ".pem";
    }

    private static String text(Path file) throws IOException {
        String text = TextFile.read(file);
        if (text.isBlank()) {
            throw new IOException("the file is empty");
        }
        return text;
    }

    private static boolean isBinary(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            // A sequence with a length of more than one byte, with which no text begins.
            return in.read() == SEQUENCE && (in.read() & 0x80) != 0;
        } catch (FileSystemException e) {
            // The next reader of the file reports the error.
            return false;
        }
    }

    /** One ASN.1 element in DER. */
    private static byte[] der(int tag, byte[]... parts) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        whole.write(tag);
        // The length is always below 65,536 bytes.
        if (content.size() > 0xff) {
            whole.write(0x82);
            whole.write(content.size() >> 8);
        } else if (content.size() > 0x7f) {
            whole.write(0x81);
        }
        whole.write(content.size());
        whole.writeBytes(content.toByteArray());
        return whole.toByteArray();
    }
}
