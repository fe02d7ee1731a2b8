package io.holdfast.auth;

import io.holdfast.config.ConfigException;
import io.holdfast.config.ConfigKey;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;

/** Resolves the address that a process binds, and prevents unprotected exposure to the network. */
public final class ListenAddress {

    private ListenAddress() {
    }

    /** @throws ConfigException if {@code listen} cannot be resolved */
    public static InetAddress resolve(ConfigKey setting, String listen) {
        try {
            return InetAddress.getByName(listen);
        } catch (UnknownHostException e) {
            throw ConfigException.of(setting, listen, "an address of this machine, for example 127.0.0.1");
        }
    }

    /**
     * Resolves an address that must be either loopback or protected by a token and encryption.
     *
     * @param isEncrypted whether TLS is configured, or the operator has declared that another layer encrypts
     * @throws ConfigException if the address cannot be resolved or is unprotected
     */
    public static InetAddress requireProtected(ConfigKey setting, String listen, @Nullable AccessToken token,
            boolean isEncrypted) {
        InetAddress address = resolve(setting, listen);
        if (!address.isLoopbackAddress()) {
            if (token == null) {
                throw ConfigException.of(setting, listen, "a loopback address, unless a token is configured"
                        + " (token, tokenFile or the environment variable HOLDFAST_TOKEN)");
            }
            if (!isEncrypted) {
                throw ConfigException.of(setting, listen, "a loopback address, unless TLS is configured"
                        + " (tls.certificate and tls.key) or --insecure is set because traffic is encrypted externally");
            }
        }
        return address;
    }
}
