package io.holdfast.cli.reconcile;

import io.holdfast.api.Decision;
import io.holdfast.api.OngoingException;
import io.holdfast.cli.client.ClientCommand;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.jdbc.DatabaseUrl;
import io.holdfast.fence.FenceSettings;
import io.holdfast.fence.JdbcFence;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/** {@code holdfast tx complete-xa}. It takes no decision as an argument, so it cannot contradict the coordinator. */
@Command(name = "complete-xa", description = {
        "Commits or rolls back an XA branch that a finished transaction has left prepared. Not for Seata's branches.",
        "Applies the recorded decision, and refuses unless it provably belongs to the branch. 'holdfast doctor --fence' finds such branches."})
public final class CompleteXaCommand extends ClientCommand {

    @Option(names = "--fence", paramLabel = "JDBC_URL", required = true, description = "The database of the branch. Reads the password from "
            + FenceOptions.PASSWORD_VARIABLE + ".")
    private String urlText = "";

    @Option(names = "--fence-table", paramLabel = "TABLE", description = "The fence table (default: ${DEFAULT-VALUE}).")
    private String table = JdbcFence.DEFAULT_TABLE;

    @Option(names = "--xid", paramLabel = "NAME", required = true, description = "The name of the prepared branch, as doctor prints it.")
    private String name = "";

    @Option(names = "--unique-gid", paramLabel = "GID", description = "Asserts that no other coordinator has used this gid."
            + " Required on MariaDB and MySQL, which do not record when a branch was prepared.")
    private @Nullable String uniqueGid;

    @Override
    protected int run(ServerClient client) throws ClientException, InterruptedException {
        DatabaseUrl url;
        FenceSettings settings;
        try {
            url = FenceOptions.url(urlText);
            settings = FenceSettings.defaults().withTable(table);
        } catch (IllegalArgumentException e) {
            throw usage(e.getMessage());
        }
        try (Connection connection = url.connect()) {
            Decision decision = complete(ParticipantDatabase.on(connection, url, settings.table()),
                    new TransactionLookup(client));
            out().println((decision == Decision.CONFIRM ? "Committed " : "Rolled back ") + name);
            return ExitCode.OK;
        } catch (OngoingException e) {
            throw new ClientException("another session is using " + name + "; run the command again");
        } catch (SQLException | IllegalStateException | IllegalArgumentException e) {
            throw new ClientException(url.describe(e));
        }
    }

    private Decision complete(ParticipantDatabase database, TransactionLookup coordinator)
            throws SQLException, ClientException, InterruptedException {
        PreparedBranch branch = PreparedBranch.listIn(database).stream()
                .filter(one -> one.name().equals(name))
                .findFirst().orElseThrow(() -> new ClientException(
                        "no branch named " + name + " is prepared at " + database.url()));
        String gid = branch.gid(PreparedBranch.gidsByDigest(List.of(branch), coordinator));
        StoredTransaction transaction = coordinator.find(gid);
        if (transaction == null) {
            throw new ClientException("nothing was changed: transaction " + gid + " is unknown");
        }
        return branch.complete(transaction, coordinator, gid.equals(uniqueGid));
    }
}
