package io.holdfast.node.config;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.config.ConfigException;
import io.holdfast.files.PemFile;
import io.holdfast.testkit.tls.TestAuthority;
import io.holdfast.testkit.tls.TestAuthority.Identity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Certificates and keys as people have them: taken, or refused with the setting, the file and what to do. */
@Tag("extended")
class IdentityFilesTest {

    /** In PKCS#8 a key for RSA of this size begins after so many bytes. */
    private static final int BEFORE_RSA_KEY = 26;

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private static Path directory;

    @SuppressWarnings("NullAway.Init") // set before all tests
    private static TestAuthority authority;
    @SuppressWarnings("NullAway.Init") // set before all tests
    private static Identity elliptic;
    @SuppressWarnings("NullAway.Init") // set before all tests
    private static Identity rsa;

    @BeforeAll
    static void sign() throws Exception {
        authority = TestAuthority.create(directory.resolve("authority"));
        elliptic = authority.sign("elliptic", "ip:127.0.0.1");
        rsa = authority.signRsa("rsa", "ip:127.0.0.1");
    }

    private static Path write(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    private static Path pkcs1() throws IOException {
        byte[] pkcs8 = PemFile.key(rsa.key()).getEncoded();
        return write("pkcs1.key",
                TestAuthority.pem("RSA PRIVATE KEY", Arrays.copyOfRange(pkcs8, BEFORE_RSA_KEY, pkcs8.length)));
    }

    private static void refused(ThrowingCallable given, String... says) {
        assertThatThrownBy(given).isInstanceOf(ConfigException.class).hasMessageContainingAll(says);
    }

    @Test
    void formsThatCanBeReadAreTaken() throws IOException {
        assertThat(new ServerConfig.Tls(rsa.certificate(), pkcs1())).isNotNull();
        Path utf16 = Files.writeString(directory.resolve("utf16.key"), "\uFEFF" + Files.readString(rsa.key()),
                UTF_16LE);
        assertThat(new ServerConfig.Tls(rsa.certificate(), utf16)).isNotNull();
        Path der = Files.write(directory.resolve("der.crt"), encoded(rsa.certificate()));
        assertThat(new ServerConfig.Tls(der, rsa.key())).isNotNull();
        Path both = write("both.pem", Files.readString(rsa.key()) + Files.readString(rsa.certificate()));
        assertThat(new ServerConfig.Tls(both, both)).isNotNull();
    }

    private static byte[] encoded(Path certificate) throws IOException {
        try {
            return PemFile.certificates(certificate).getFirst().getEncoded();
        } catch (java.security.cert.CertificateEncodingException e) {
            throw new IOException(e);
        }
    }

    @Test
    void aKeyInAnotherFormIsRefusedWithTheCommandThatConvertsIt() throws IOException {
        byte[] content = {1, 2, 3};
        Path sec1 = write("sec1.key", TestAuthority.pem("EC PRIVATE KEY", content));
        refused(() -> new ServerConfig.Tls(elliptic.certificate(), sec1), "tls.key=" + sec1, "PKCS#8",
                "openssl pkcs8 -topk8 -nodes -in " + sec1);
        Path encrypted = write("encrypted.key", TestAuthority.pem("ENCRYPTED PRIVATE KEY", content));
        refused(() -> new ServerConfig.Tls(elliptic.certificate(), encrypted), "tls.key=" + encrypted,
                "the key is encrypted",
                "openssl pkcs8 -topk8 -nodes -in " + encrypted);
        Path der = Files.write(directory.resolve("der.key"), PemFile.key(rsa.key()).getEncoded());
        refused(() -> new ServerConfig.Tls(rsa.certificate(), der), "tls.key=" + der, "DER", "-inform DER");
    }

    @Test
    void whatIsNoKeyOrCertificateIsSaid() throws IOException {
        Path empty = write("empty", "");
        refused(() -> new ServerConfig.Tls(elliptic.certificate(), empty), "tls.key=" + empty, "the file is empty");
        refused(() -> new ServerConfig.Tls(empty, elliptic.key()), "tls.certificate=" + empty, "the file is empty");
        refused(() -> new ServerConfig.Tls(elliptic.key(), elliptic.certificate()), "tls.certificate=", "swapped");
        refused(() -> new ServerConfig.Tls(elliptic.certificate(), elliptic.certificate()), "tls.key=", "swapped");
        Path damaged = write("damaged.key", TestAuthority.pem("PRIVATE KEY", new byte[]{1, 2, 3}));
        refused(() -> new ServerConfig.Tls(elliptic.certificate(), damaged), "tls.key=" + damaged, "damaged");
    }

    @Test
    void aKeyAndACertificateOfDifferentIdentitiesAreRefused() throws Exception {
        Identity other = authority.sign("other", "ip:127.0.0.1");
        refused(() -> new ServerConfig.Tls(elliptic.certificate(), other.key()), "tls.certificate=",
                "does not match the key");
        refused(() -> new ServerConfig.Tls(elliptic.certificate(), rsa.key()), "does not match the key");
        Path upsideDown = write("upside-down.pem",
                Files.readString(authority.certificate()) + Files.readString(elliptic.certificate()));
        refused(() -> new ServerConfig.Tls(upsideDown, elliptic.key()), "must come first");
    }

    @Test
    void anExpiredCertificateDoesNotKeepAServerFromStarting() throws Exception {
        Identity expired = authority.signExpired("expired", "ip:127.0.0.1");
        assertThat(new ServerConfig.Tls(expired.certificate(), expired.key()).key()).isEqualTo(expired.key());
    }

    @Test
    void theLogOfAGroupTakesPkcs8AndItsOwnAuthorityOnly() throws Exception {
        assertThat(new ClusterConfig.Tls(rsa.certificate(), rsa.key(), authority.certificate())).isNotNull();
        Path pkcs1 = pkcs1();
        refused(() -> new ClusterConfig.Tls(rsa.certificate(), pkcs1, authority.certificate()),
                "cluster.tls.key=" + pkcs1, "PKCS#1", "openssl pkcs8 -topk8 -nodes -in " + pkcs1);
        TestAuthority stranger = TestAuthority.create(directory.resolve("stranger"));
        refused(() -> new ClusterConfig.Tls(rsa.certificate(), rsa.key(), stranger.certificate()),
                "cluster.tls.ca=" + stranger.certificate(),
                "the certificate authority that signed " + rsa.certificate());
    }
}
