package io.holdfast.node.config;

import io.holdfast.config.ConfigException;
import io.holdfast.config.tls.Identity;
import io.holdfast.files.PemFile;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Two settings that name a certificate and its key. An error names the setting that has to be changed.
 *
 * @param certificate the setting for the file with the certificate
 * @param key         the setting for the file with the key
 */
record IdentityFiles(Setting certificate, Setting key) {

    private static final String CERTIFICATES = "a readable PEM file with certificates";
    private static final String KEY = "a readable PEM file with a PKCS#8 key";

    /** Reads a file; its exception says what is wrong. */
    interface Reader<T> {
        T read(Path file) throws IOException;
    }

    /** Checks a file without a result. */
    interface Look {
        void at(Path file) throws IOException;
    }

    /** @throws ConfigException if the files do not contain a usable certificate and key */
    Identity read(Path certificateFile, Path keyFile) {
        Identity identity = new Identity(read(certificate, certificateFile, CERTIFICATES, PemFile::certificates),
                read(key, keyFile, KEY, PemFile::key));
        look(certificate, certificateFile, "a valid certificate that matches the key in " + keyFile,
                file -> identity.requireUsable());
        return identity;
    }

    /** @throws ConfigException if the files are valid, but in a form that not every reader supports */
    void requireSimpleForms(Path certificateFile, Path keyFile) {
        look(certificate, certificateFile, CERTIFICATES, PemFile::requirePlainText);
        look(key, keyFile, KEY, PemFile::requirePkcs8);
    }

    static <T> T read(Setting setting, Path file, String allowed, Reader<T> reader) {
        try {
            return reader.read(file);
        } catch (IOException e) {
            throw ConfigException.of(setting, file, allowed + " (" + e.getMessage() + ")");
        }
    }

    static void look(Setting setting, Path file, String allowed, Look look) {
        read(setting, file, allowed, given -> {
            look.at(given);
            return given;
        });
    }
}
