package io.holdfast.cli.client;

import io.holdfast.runtime.process.ShellText;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options of every command that talks to a server. */
public final class ServerOptions extends AccessOptions {

    public static final String DEFAULT_SERVER = "http://127.0.0.1:36789";

    @Option(names = "--server", paramLabel = "URL", defaultValue = DEFAULT_SERVER, description = "Server URL with scheme, host and port (default: ${DEFAULT-VALUE}).")
    private String server = DEFAULT_SERVER;

    public ServerOptions() {
        this(System::getenv);
    }

    /** @param environment the value of a variable; null if it is not set */
    ServerOptions(Function<String, @Nullable String> environment) {
        super(environment);
    }

    /**
     * Creates a client for this server.
     *
     * @throws ClientException if the token cannot be read or is none; the message does not contain it
     */
    public ServerClient open() throws ClientException {
        return open(server);
    }

    /** Creates a client for another node of the cluster, with the same token and the same checks. */
    public ServerClient open(String url) throws ClientException {
        ServerAddress address;
        try {
            address = ServerAddress.parse(url);
        } catch (IllegalArgumentException e) {
            throw usage("--server: " + e.getMessage() + "; allowed: scheme, host and port, for example "
                    + DEFAULT_SERVER);
        }
        requireSafe(address);
        return new ServerClient(address.uri(), token(), trust());
    }

    /** The options that name the same server in a suggested command; empty for the default. */
    @Override
    public String again() {
        return (server.equals(DEFAULT_SERVER) ? "" : " --server " + ShellText.quoted(server)) + super.again();
    }
}
