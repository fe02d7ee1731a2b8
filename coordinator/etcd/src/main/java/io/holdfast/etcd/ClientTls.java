package io.holdfast.etcd;

import io.grpc.netty.GrpcSslContexts;
import io.holdfast.files.PemFile;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLException;

/** Builds a TLS context from the PEM files of an address. */
final class ClientTls {

    private ClientTls() {
    }

    /** @throws IllegalArgumentException if a file is unusable */
    static SslContext context(EtcdAddress.Tls files) {
        SslContextBuilder builder = GrpcSslContexts.forClient();
        if (files.ca() != null) {
            builder.trustManager(certificates(files.ca()));
        }
        if (files.cert() != null && files.key() != null) {
            List<X509Certificate> chain = certificates(files.cert());
            try {
                builder.keyManager(PemFile.key(files.key(), chain.get(0)), chain);
            } catch (IOException e) {
                throw unusable(files.key(), e);
            }
        }
        try {
            return builder.build();
        } catch (SSLException e) {
            throw new IllegalArgumentException("cannot set up TLS for etcd: " + e.getMessage(), e);
        }
    }

    private static List<X509Certificate> certificates(Path file) {
        try {
            return PemFile.certificates(file);
        } catch (IOException e) {
            throw unusable(file, e);
        }
    }

    private static IllegalArgumentException unusable(Path file, IOException cause) {
        return new IllegalArgumentException("cannot load " + file + " for etcd: " + cause.getMessage(), cause);
    }
}
