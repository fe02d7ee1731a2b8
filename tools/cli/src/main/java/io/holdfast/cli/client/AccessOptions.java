package io.holdfast.cli.client;

import io.holdfast.config.tls.Trust;
import io.holdfast.runtime.process.ShellText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Function;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Options of every command that talks to servers: the token to send and the certificates to trust. */
abstract class AccessOptions {

    private final Function<String, @Nullable String> environment;

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec spec;

    @Option(names = "--token-file", paramLabel = "FILE", description = "File that contains the access token. Alternatively, set HOLDFAST_TOKEN.")
    private @Nullable Path tokenFile;

    @Option(names = "--ca", paramLabel = "FILE", description = "PEM file with CA certificates to trust in addition to Java's trust store.")
    private @Nullable Path authority;

    @Option(names = "--insecure", description = "Allows sending the token to remote hosts over plain HTTP. Use only on an encrypted network.")
    private boolean insecure;

    /** @param environment returns the value of a variable; null if it is not set */
    AccessOptions(Function<String, @Nullable String> environment) {
        this.environment = environment;
    }

    /**
     * The token to send; null for none.
     *
     * @throws ClientException if it cannot be read or is none; the message does not contain it
     */
    public @Nullable String token() throws ClientException {
        return ClientToken.read(tokenFile, environment);
    }

    /**
     * Trusts the certificates that the option names; null for Java's defaults.
     *
     * @throws ParameterException if the file has no certificates
     */
    public @Nullable X509TrustManager trust() {
        try {
            return Trust.beside(authority);
        } catch (IOException e) {
            throw usage(
                    "--ca " + authority + " must be a readable PEM file with certificates (" + e.getMessage() + ")");
        }
    }

    /** @throws ParameterException if the token would be sent in plain text */
    void requireSafe(ServerAddress address) throws ClientException {
        if (address.isExposed() && !insecure && token() != null) {
            throw usage("refusing to send the token to " + address
                    + " in plain text; use https or a loopback address, or add --insecure if the network is encrypted");
        }
    }

    /** The options to repeat in a suggested command, each with a space before it. */
    String again() {
        return named("--token-file", tokenFile) + named("--ca", authority) + (insecure ? " --insecure" : "");
    }

    private static String named(String option, @Nullable Path file) {
        return file == null ? "" : " " + option + " " + ShellText.quoted(ShellText.oneLine(file.toString()));
    }

    ParameterException usage(String message) {
        return new ParameterException(
                Objects.requireNonNull(spec, "picocli sets the spec before it calls").commandLine(),
                ShellText.oneLine(message));
    }
}
