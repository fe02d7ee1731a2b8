package io.holdfast.cli.client;

import picocli.CommandLine.Mixin;

/** A command that talks to one server. */
public abstract class ClientCommand extends BaseCommand {

    @Mixin
    protected final ServerOptions server = new ServerOptions();

    /** Returns the exit code. */
    protected abstract int run(ServerClient client) throws ClientException, InterruptedException;

    @Override
    public final Integer call() throws ClientException, InterruptedException {
        try (ServerClient client = server.open()) {
            return run(client);
        }
    }
}
