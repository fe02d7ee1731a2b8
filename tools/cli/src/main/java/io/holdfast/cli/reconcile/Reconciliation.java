package io.holdfast.cli.reconcile;

import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.fence.FenceSettings;
import io.holdfast.fence.internal.SqlErrors;
import io.holdfast.server.health.CheckResult;
import io.holdfast.server.health.Risk;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the checks on each database. Whatever cannot be read makes its result incomplete. */
final class Reconciliation {

    /** States that a table is not used, which a MariaDB user without access to it cannot find out. */
    private static final String NONE = "none";

    private final ServerClient client;
    private final FenceSettings tables;
    /** The tables that the user has named, which must exist. */
    private final List<String> required;
    private final Duration grace;
    private final CheckResult.Builder reservations = CheckResult.of(Risk.ORPHANED_RESERVATIONS);
    private final CheckResult.Builder prepared = CheckResult.of(Risk.ORPHANED_XA);

    /** @throws IllegalArgumentException if a table name is malformed */
    Reconciliation(ServerClient client, @Nullable String fenceTable, @Nullable String barrierTable, Duration grace) {
        this.client = client;
        this.grace = grace;
        FenceSettings defaults = FenceSettings.defaults();
        tables = defaults.withTable(Objects.requireNonNullElse(fenceTable, defaults.table()))
                .withBarrierTable(Objects.requireNonNullElse(barrierTable, defaults.barrierTable()));
        required = Stream.concat(Optional.ofNullable(fenceTable).stream(), Optional.ofNullable(barrierTable).stream())
                .toList();
    }

    List<CheckResult> run(List<DatabaseUrl> urls) throws InterruptedException {
        for (DatabaseUrl url : urls) {
            try (Connection connection = url.connect()) {
                ParticipantDatabase database = ParticipantDatabase.on(connection, url, tables.table());
                TransactionLookup coordinator = new TransactionLookup(client);
                boolean hasFence = check(new ReservationTable.Native(database), coordinator);
                boolean hasBarrier = check(new ReservationTable.Barrier(database, tables.barrierTable()), coordinator);
                if (!hasFence && !hasBarrier && !required.equals(List.of(NONE, NONE))) {
                    reservations.incomplete(url + ": neither " + tables.table() + " nor " + tables.barrierTable()
                            + " could be read. Check the URL, --fence-table and --barrier-table.");
                }
                new XaCheck(database, coordinator, grace, prepared).run();
            } catch (SQLException | ClientException | IllegalStateException | IllegalArgumentException e) {
                reservations.incomplete(url.describe(e));
                prepared.incomplete(url.describe(e));
            }
        }
        if (required.equals(List.of(NONE, NONE))) {
            reservations.skip("Both tables are excluded.");
        }
        return List.of(reservations.build(), prepared.build());
    }

    /** Returns whether the table was read. */
    private boolean check(ReservationTable table, TransactionLookup coordinator)
            throws SQLException, ClientException, InterruptedException {
        String name = table.layout().table();
        ParticipantDatabase database = table.database();
        if (name.equals(NONE)) {
            return false;
        }
        try {
            new ReservationCheck(table, coordinator, grace, reservations).run();
            if (database.hidesRowsOf(name)) {
                reservations
                        .incomplete(database.url() + ": row security may hide rows of " + name + " from this user.");
            }
            return true;
        } catch (SQLException e) {
            if (required.contains(name) || !SqlErrors.isMissingTable(e) || database.hasInAnySchema(name)) {
                reservations.incomplete(database.url().describe(e) + ". Grant access to " + name
                        + ", or set --fence-table or --barrier-table to its qualified name, or to none if it is not used.");
            }
            return false;
        }
    }
}
