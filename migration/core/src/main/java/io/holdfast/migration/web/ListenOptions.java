package io.holdfast.migration.web;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.server.ServerBuilder;
import io.holdfast.auth.AccessPolicy;
import io.holdfast.auth.AccessToken;
import io.holdfast.auth.ListenAddress;
import io.holdfast.auth.OperationClass;
import io.holdfast.auth.OperationTable;
import io.holdfast.auth.TrustedNetworks;
import io.holdfast.config.ConfigException;
import io.holdfast.config.tls.ServerCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Where a process listens. Elsewhere than on loopback it needs a token and TLS, as the server does. */
public class ListenOptions {

    @Option(names = "--listen", paramLabel = "ADDRESS", defaultValue = "127.0.0.1", description = "Address to bind (default: ${DEFAULT-VALUE}). A non-loopback address requires a token and TLS.")
    private String listen = "127.0.0.1";

    @Option(names = "--token-file", paramLabel = "FILE", description = "File containing the bearer token that callers must send.")
    private @Nullable Path tokenFile;

    @Option(names = "--tls-cert", paramLabel = "FILE", description = "Certificate chain in PEM format.")
    private @Nullable Path certificate;

    @Option(names = "--tls-key", paramLabel = "FILE", description = "Private key in PEM format (PKCS#8 or PKCS#1).")
    private @Nullable Path key;

    @Option(names = "--insecure", description = "Allows a non-loopback address without TLS.")
    private boolean isInsecure;

    /** For the command line. */
    public ListenOptions() {
    }

    /** @throws ConfigException if they do not fit together; the message is for the user */
    public Place place() {
        AccessToken token = token();
        if ((certificate == null) != (key == null)) {
            throw new ConfigException((certificate == null ? "--tls-cert" : "--tls-key")
                    + " is missing; allowed: both --tls-cert and --tls-key, or neither");
        }
        ServerCertificate tls = certificate == null || key == null ? null : readCertificate(certificate, key);
        TrustedNetworks trusted = trusted(token);
        return new Place(ListenAddress.requireProtected(() -> "--listen", listen, token, tls != null || isInsecure),
                token, tls, trusted, operations());
    }

    protected TrustedNetworks trusted(@Nullable AccessToken token) {
        return TrustedNetworks.NONE;
    }

    protected OperationTable operations() {
        return OperationTable.EMPTY.with(OperationClass.PUBLIC, Set.of(HttpMethod.GET, HttpMethod.HEAD), "/", "console",
                "console/*");
    }

    private static ServerCertificate readCertificate(Path certificate, Path key) {
        try {
            return new ServerCertificate(certificate, key);
        } catch (IOException e) {
            throw new ConfigException("cannot use --tls-cert " + certificate + " with --tls-key " + key + ": "
                    + e.getMessage() + "; allowed: a PEM certificate chain and its private key");
        }
    }

    private @Nullable AccessToken token() {
        if (tokenFile == null) {
            return null;
        }
        try {
            return new AccessToken(Files.readString(tokenFile));
        } catch (IOException e) {
            throw new ConfigException("--token-file " + tokenFile + " cannot be read (" + e + ")");
        }
    }

    /** Where to listen, and what callers need. */
    public record Place(InetAddress address, @Nullable AccessToken token, @Nullable ServerCertificate tls,
            TrustedNetworks trusted, OperationTable operations) {

        /** Adds a port to the server. */
        public void bind(ServerBuilder server, int port) {
            server.port(new InetSocketAddress(address, port), trusted.protocols(tls != null));
        }

        /** Installs the certificate and access control for all ports and services. */
        public void protect(ServerBuilder server) {
            if (tls != null) {
                server.tlsProvider(tls, ServerCertificate.CONFIG);
            }
            server.decorator(new AccessDecorator(new AccessPolicy(token, trusted, tls != null, operations)));
        }
    }
}
