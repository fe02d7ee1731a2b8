package io.holdfast.cli.reconcile;

import io.holdfast.admin.health.CheckResult;
import io.holdfast.api.internal.Durations;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.jdbc.DatabaseUrl;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options of {@code holdfast doctor} that reconcile participants' databases with the coordinator. Read-only. */
public final class FenceOptions {

    static final String PASSWORD_VARIABLE = "HOLDFAST_FENCE_PASSWORD";

    private static final Duration MAX_GRACE = Duration.ofDays(1);

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec spec;

    @Option(names = "--fence", paramLabel = "JDBC_URL", description = "Checks this PostgreSQL, MariaDB or MySQL database for reservations and"
            + " prepared XA branches that no transaction will complete. Repeatable. Reads the password from "
            + FenceOptions.PASSWORD_VARIABLE + ".")
    private List<String> urls = new ArrayList<>();

    @Option(names = "--fence-table", paramLabel = "TABLE", description = "The fence table, or none (default: holdfast_fence in every schema).")
    private @Nullable String fenceTable;

    @Option(names = "--barrier-table", paramLabel = "TABLE", description = "dtm's barrier table, or none (default: dtm_barrier.barrier, and barrier in every schema).")
    private @Nullable String barrierTable;

    @Option(names = "--fence-grace", paramLabel = "DURATION", description = "Ignores rows and transactions that changed within this time (default: 1m).")
    private @Nullable String graceText;

    @Option(names = "--unique-gid", paramLabel = "GID", description = "Asserts that no other coordinator has used this gid,"
            + " which is required to print the SQL that repairs its reservations. Repeatable.")
    private List<String> uniqueGids = new ArrayList<>();

    static DatabaseUrl url(String text) {
        return new DatabaseUrl("--fence", PASSWORD_VARIABLE, text);
    }

    /** Returns one result for each risk, or none without {@code --fence}. */
    public List<CheckResult> check(ServerClient client) throws InterruptedException {
        Reconciliation reconciliation;
        List<DatabaseUrl> databases;
        try {
            if (urls.isEmpty()
                    && (fenceTable != null || barrierTable != null || graceText != null || !uniqueGids.isEmpty())) {
                throw new IllegalArgumentException(
                        "--unique-gid, --fence-table, --barrier-table and --fence-grace require --fence JDBC_URL");
            }
            databases = urls.stream().map(FenceOptions::url).toList();
            reconciliation = new Reconciliation(client, fenceTable, barrierTable,
                    Durations.parse("--fence-grace", Objects.requireNonNullElse(graceText, "1m"), Duration.ZERO,
                            MAX_GRACE),
                    Set.copyOf(uniqueGids));
        } catch (IllegalArgumentException e) {
            throw new ParameterException(Objects.requireNonNull(spec, "picocli sets the spec").commandLine(),
                    e.getMessage());
        }
        return databases.isEmpty() ? List.of() : reconciliation.run(databases);
    }
}
