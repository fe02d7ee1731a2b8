package io.holdfast.cli.reconcile;

import io.holdfast.admin.health.CheckResult;
import io.holdfast.admin.health.Risk;
import io.holdfast.cli.client.ClientException;
import io.holdfast.cli.client.ServerClient;
import io.holdfast.cli.jdbc.DatabaseUrl;
import io.holdfast.fence.FenceSettings;
import io.holdfast.fence.internal.dialect.SqlDialect;
import io.holdfast.fence.internal.jdbc.SqlErrors;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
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
    private final Set<String> uniqueGids;
    private final CheckResult.Builder reservations = CheckResult.of(Risk.ORPHANED_RESERVATIONS);
    private final CheckResult.Builder prepared = CheckResult.of(Risk.ORPHANED_XA);

    /** @throws IllegalArgumentException if a table name is malformed */
    Reconciliation(ServerClient client, @Nullable String fenceTable, @Nullable String barrierTable, Duration grace,
            Set<String> uniqueGids) {
        this.uniqueGids = uniqueGids;
        this.client = client;
        this.grace = grace;
        FenceSettings defaults = FenceSettings.defaults();
        tables = defaults.withTable(Objects.requireNonNullElse(fenceTable, defaults.table()))
                .withBarrierTable(Objects.requireNonNullElse(barrierTable, defaults.barrierTable()));
        required = Stream.concat(Optional.ofNullable(fenceTable).stream(), Optional.ofNullable(barrierTable).stream())
                .toList();
    }

    List<CheckResult> run(List<DatabaseUrl> urls) throws InterruptedException {
        try {
            TransactionLookup coordinator = new TransactionLookup(client);
            HeldEvidence held = new HeldEvidence(coordinator.heldGids());
            checkDatabases(urls, coordinator, held);
            held.report(coordinator, reservations);
        } catch (ClientException e) {
            reservations.incomplete(String.valueOf(e.getMessage()));
            prepared.incomplete(String.valueOf(e.getMessage()));
        }
        if (required.equals(List.of(NONE, NONE))) {
            reservations.skip("Both tables are excluded.");
        }
        return List.of(reservations.build(), prepared.build());
    }

    private void checkDatabases(List<DatabaseUrl> urls, TransactionLookup coordinator, HeldEvidence held)
            throws InterruptedException {
        for (DatabaseUrl url : urls) {
            try (Connection connection = url.connect()) {
                ParticipantDatabase database = ParticipantDatabase.on(connection, url, tables.table());
                boolean hasFence = checkAll(database, tables.table(), ReservationTable.Native::new, coordinator, held);
                boolean hasBarrier = checkAll(database, tables.barrierTable(), ReservationTable.Barrier::new,
                        coordinator, held);
                if (!hasFence && !hasBarrier && !required.equals(List.of(NONE, NONE))) {
                    reservations.incomplete(url
                            + ": this database has no readable fence or barrier table of its own. Check the URL,"
                            + " or name the table with --fence-table or --barrier-table, also if it is the shared "
                            + tables.barrierTable() + ".");
                }
                new XaCheck(database, coordinator, grace, prepared).run();
                reportUnexamined(database, urls);
            } catch (SQLException | ClientException | IllegalStateException | IllegalArgumentException e) {
                reservations.incomplete(url.describe(e));
                prepared.incomplete(url.describe(e));
            }
        }
    }

    private void reportUnexamined(ParticipantDatabase database, List<DatabaseUrl> urls) throws SQLException {
        for (String other : database.othersWithPreparedBranches(grace)) {
            if (urls.stream().noneMatch(url -> url.names(other, database.url()))) {
                prepared.incomplete(database.url() + ": database " + other
                        + " on the same server has prepared branches that were not checked. Add a --fence for it.");
            }
        }
    }

    /** Checks every table of this name. Returns whether one was read that is in this database, or that the user has named. */
    private boolean checkAll(ParticipantDatabase database, String name,
            BiFunction<ParticipantDatabase, String, ReservationTable> layout, TransactionLookup coordinator,
            HeldEvidence held)
            throws SQLException, ClientException, InterruptedException {
        if (name.equals(NONE)) {
            return false;
        }
        boolean isQualified = name.contains(".");
        boolean wasRead = false;
        for (String table : isQualified && required.contains(name) ? List.of(name) : database.inEverySchema(name)) {
            wasRead |= check(layout.apply(database, table), coordinator, held);
        }
        if (required.contains(name)) {
            if (!wasRead) {
                reservations.incomplete(database.url() + ": " + name + " does not exist or could not be read.");
            }
        } else if (isQualified && database.dialect() == SqlDialect.MARIADB
                && !name.startsWith(database.connection().getCatalog() + ".")) {
            // The whole server shares this table, so it does not show that the URL names a participant's database.
            check(layout.apply(database, name), coordinator, held);
        }
        return wasRead;
    }

    /** Returns whether the table was read. */
    private boolean check(ReservationTable table, TransactionLookup coordinator, HeldEvidence held)
            throws SQLException, ClientException, InterruptedException {
        String name = table.layout().table();
        ParticipantDatabase database = table.database();
        try {
            new ReservationCheck(table, coordinator, grace, uniqueGids, reservations).run();
            held.read(table);
            if (database.sql().hidesRowsOf(name)) {
                reservations
                        .incomplete(database.url() + ": row security may hide rows of " + name + " from this user.");
            }
            return true;
        } catch (SQLException e) {
            if (!SqlErrors.isMissingTable(e)) {
                reservations.incomplete(database.url().describe(e) + ". Grant access to " + name
                        + ", or set --fence-table or --barrier-table to its qualified name, or to none if it is not used.");
            }
            return false;
        }
    }
}
