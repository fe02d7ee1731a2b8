package io.holdfast.config.tls;

import com.linecorp.armeria.common.TlsKeyPair;
import com.linecorp.armeria.common.TlsProvider;
import com.linecorp.armeria.common.metric.MeterIdPrefix;
import com.linecorp.armeria.server.ServerTlsConfig;
import java.io.IOException;
import java.nio.file.Path;

/** The certificate of a server for its clients. It can be replaced; open connections keep the old one. Thread-safe. */
public final class ServerCertificate implements TlsProvider {

    /** Makes metrics name the certificate like one that cannot be replaced. */
    public static final ServerTlsConfig CONFIG = ServerTlsConfig.builder()
            .meterIdPrefix(new MeterIdPrefix("armeria.server", "hostname.pattern", "*")).build();

    private volatile TlsKeyPair shown;

    /** @throws IOException if the files contain no matching certificate and key; the message says why */
    public ServerCertificate(Path certificate, Path key) throws IOException {
        this.shown = read(certificate, key);
    }

    /**
     * Replaces the certificate for new connections.
     *
     * @throws IOException if the files contain no matching certificate and key; the old certificate stays
     */
    public void renew(Path certificate, Path key) throws IOException {
        shown = read(certificate, key);
    }

    private static TlsKeyPair read(Path certificate, Path key) throws IOException {
        Identity identity = Identity.read(certificate, key);
        return TlsKeyPair.of(identity.key(), identity.chain());
    }

    @Override
    public TlsKeyPair keyPair(String hostname) {
        return shown;
    }
}
