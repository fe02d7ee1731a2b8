package io.holdfast.router;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.router.internal.AvailabilityCheck;
import io.holdfast.router.internal.etcd.Reading;
import io.holdfast.router.internal.etcd.RulesFromEtcd;
import io.holdfast.router.internal.journal.Database;
import io.holdfast.router.internal.journal.RulesRow;
import io.holdfast.router.internal.journal.RulesTable;
import io.holdfast.router.rules.Rules;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sequences of etcd states around a rollback. A new importer sees each state, as after a restart. */
class EtcdRollbackIT {

    private static final String SERVICE = "shop";
    private static final String EMPTY = "{}";

    private final Set<String> down = new HashSet<>();
    private final AvailabilityCheck availability = new AvailabilityCheck(List.of("old", "new"),
            name -> Optional.of(name).filter(down::contains));
    private HikariDataSource pool;
    private Database database;
    private RulesTable table;

    @BeforeEach
    void importFiftyPercent() throws Exception {
        pool = Journals.POSTGRESQL.fresh();
        database = new Database(pool);
        table = new RulesTable(database, SERVICE);
        assertThat(activeAfter("7", 10, percent(50))).isEqualTo(percent(50));
    }

    @AfterEach
    void close() {
        database.close();
        pool.close();
    }

    private static String percent(int weight) {
        return "{\"rules\": [{\"upstream\": \"new\", \"weight\": " + weight + "}]}";
    }

    private String activeAfter(String cluster, long revision, @Nullable String value) throws IOException {
        Reading reading = new Reading(cluster, revision, value == null ? 0 : revision, value);
        new RulesFromEtcd(new RulesTable(database, SERVICE), availability).synchronize(() -> reading);
        RulesRow latest = table.latest();
        new RulesFromEtcd(new RulesTable(database, SERVICE), availability).synchronize(() -> reading);
        assertThat(table.latest()).as("a second pass changes nothing").isEqualTo(latest);
        return latest.document();
    }

    private void rollBackTo(String document) {
        assertThat(Journals.enterUntyped(database, SERVICE, table.latest().revision(), document, null, null, "ann",
                "errors")).isTrue();
    }

    @Test
    void sameValueDoesNotUndoRollback() throws IOException {
        rollBackTo(EMPTY);

        assertThat(activeAfter("7", 10, percent(50))).isEqualTo(EMPTY);
        assertThat(activeAfter("7", 11, percent(50))).isEqualTo(EMPTY);
        assertThat(activeAfter("7", 12, "")).isEqualTo(EMPTY);
        assertThat(activeAfter("7", 13, "// synced\n" + percent(50))).isEqualTo(EMPTY);
        assertThat(activeAfter("7", 14, null)).isEqualTo(EMPTY);
        assertThat(activeAfter("7", 15, percent(50))).isEqualTo(EMPTY);
        assertThat(table.latest()).extracting(RulesRow::revision, RulesRow::changedBy, RulesRow::reason)
                .containsExactly(2L, "ann", "errors");
        assertThat(activeAfter("7", 16, percent(5))).isEqualTo(percent(5));
        assertThat(activeAfter("7", 17, percent(50))).isEqualTo(percent(50));
    }

    @Test
    void changeDeliveredLateDoesNotUndoPartialRollback() throws IOException {
        rollBackTo(percent(1));

        assertThat(activeAfter("7", 11, percent(100))).isEqualTo(percent(1));
        assertThat(activeAfter("7", 12, percent(100))).isEqualTo(percent(1));
    }

    @Test
    void rollbackWhileEtcdIsBeingReadWins() throws IOException {
        new RulesFromEtcd(new RulesTable(database, SERVICE), availability).synchronize(() -> {
            Journals.enterUntyped(database, SERVICE, 1, EMPTY, null, null, "ann", "errors");
            return new Reading("7", 11, 11, percent(100));
        });

        assertThat(activeAfter("7", 11, percent(100))).isEqualTo(EMPTY);
    }

    @Test
    void restoredOrReplacedClusterDoesNotUndoRollback() throws IOException {
        activeAfter("7", 20, percent(80));
        rollBackTo(EMPTY);

        assertThat(activeAfter("7", 5, percent(20))).isEqualTo(EMPTY);
        assertThat(activeAfter("7", 10, percent(50))).as("a later backup").isEqualTo(EMPTY);
        assertThat(activeAfter("7", 11, percent(80))).isEqualTo(EMPTY);
        assertThat(activeAfter("8", 1, null)).isEqualTo(EMPTY);
        assertThat(activeAfter("8", 2, percent(80))).isEqualTo(EMPTY);
        assertThat(activeAfter("8", 3, percent(5))).isEqualTo(percent(5));
    }

    @Test
    void fullRollbackInEtcdNeedsNoCheckpoint() throws IOException {
        rollBackTo(percent(1));

        assertThat(activeAfter("7", 11, null)).isEqualTo(EMPTY);
    }

    @Test
    void emptyOrTruncatedValueChangesNothing() throws IOException {
        assertThat(activeAfter("7", 11, "")).isEqualTo(percent(50));
        assertThat(activeAfter("7", 12, "{\"rules\": [")).isEqualTo(percent(50));
    }

    @Test
    void previousValueCanUndoAnAdvance() throws IOException {
        Journals.enterUntyped(database, SERVICE, 1, percent(100), "{}", null, "ann", "advance");

        assertThat(activeAfter("7", 10, percent(50))).isEqualTo(percent(100));
        assertThat(activeAfter("7", 11, percent(50))).isEqualTo(percent(50));
    }

    @Test
    void copyOfTheActiveRulesIsNoRevision() throws IOException {
        Journals.enterUntyped(database, SERVICE, 1, percent(80), "{}", null, "ann", "advance");
        RulesFromEtcd importer = new RulesFromEtcd(new RulesTable(database, SERVICE), availability);
        assertThat(importer.replacement(new Reading("7", 10, 10, percent(50)))).contains(percent(80));
        assertThat(importer.replacement(new Reading("7", 11, 11, percent(60)))).as("a pending write").isEmpty();

        activeAfter("7", 11, percent(80));
        assertThat(table.latest()).extracting(RulesRow::revision, RulesRow::isStep).containsExactly(2L, true);
    }

    @Test
    void lateCopyOfAnAdvanceDoesNotUndoRollback() throws IOException {
        Journals.enterUntyped(database, SERVICE, 1, percent(80), "{}", null, "ann", "advance");
        rollBackTo(EMPTY);
        activeAfter("7", 10, percent(50));

        assertThat(activeAfter("7", 11, percent(80))).isEqualTo(EMPTY);
        assertThat(
                new RulesFromEtcd(new RulesTable(database, SERVICE), availability)
                        .replacement(new Reading("7", 11, 11, percent(80))))
                .contains(EMPTY);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void merchantEditsOfAnOutdatedKeyKeepTheActivePercentage(boolean isTyped) throws Exception {
        if (!isTyped) {
            Journals.execute(pool,
                    "alter table holdfast_rules drop origin, drop etcd_fingerprint, drop idle_since_millis");
        }
        Journals.enterUntyped(database, SERVICE, 1, percent(80), "{}", null, "ann", "advance");
        String withMerchant = percent(50).replace("[",
                "[{\"merchant_id\": \"m\", \"upstream\": \"new\", \"weight\": 100}, ");

        Rules added = Rules.parse(activeAfter("7", 11, withMerchant));
        assertThat(added.rules()).extracting(rule -> rule.share().percent()).containsExactly("100", "80");
        Rules removed = Rules.parse(activeAfter("7", 12, percent(50)));
        assertThat(removed.rules()).extracting(rule -> rule.share().percent()).containsExactly("80");
        assertThat(activeAfter("7", 13, percent(20))).isEqualTo(percent(20));
    }

    @Test
    void checkpointNeedsNoUpdatePrivilege() throws Exception {
        Journals.execute(pool, "create role appender; grant select, insert on holdfast_rules to appender");
        rollBackTo(EMPTY);
        try (HikariDataSource restricted = new HikariDataSource()) {
            restricted.setJdbcUrl(pool.getJdbcUrl());
            restricted.setConnectionInitSql("set role appender");
            try (Database appender = new Database(restricted)) {
                new RulesFromEtcd(new RulesTable(appender, SERVICE), availability)
                        .synchronize(() -> new Reading("7", 11, 11, percent(100)));
            }
        }

        assertThat(table.latest()).extracting(RulesRow::revision, RulesRow::document).containsExactly(3L, EMPTY);
        assertThat(activeAfter("7", 12, percent(5))).isEqualTo(percent(5));
    }

    @Test
    void changeThatRacesWithARollbackIsReported() throws IOException {
        RulesFromEtcd importer = new RulesFromEtcd(new RulesTable(database, SERVICE), availability);
        rollBackTo(percent(1));
        assertThat(importer.synchronize(() -> new Reading("7", 10, 10, percent(50)))).isEmpty();

        rollBackTo(EMPTY);
        assertThat(importer.synchronize(() -> new Reading("7", 11, 11, percent(5)))).contains("was not applied");
        assertThat(importer.synchronize(() -> new Reading("7", 12, 12, percent(6)))).isEmpty();
    }

    @Test
    void changeWaitsForTheEngineThatReceivesTraffic() throws IOException {
        down.add("old");
        assertThat(activeAfter("7", 11, percent(60))).isEqualTo(percent(60));
        assertThatThrownBy(() -> activeAfter("7", 12, EMPTY)).hasMessage("old");
        assertThat(table.latest().document()).isEqualTo(percent(60));
        RulesFromEtcd importer = new RulesFromEtcd(new RulesTable(database, SERVICE), availability);
        assertThat(importer.isDeletionPending(new Reading("7", 12, 0, null))).isTrue();
        assertThat(importer.isDeletionPending(new Reading("8", 1, 0, null))).as("another cluster").isFalse();

        down.clear();
        assertThat(activeAfter("7", 12, EMPTY)).isEqualTo(EMPTY);
    }

    @Test
    void stoppedEngineDoesNotBecomeTheDefaultAgain() throws IOException {
        String drained = percent(100).replaceFirst("\\{", "{\"default\": \"new\", ");
        activeAfter("7", 11, drained);
        down.add("old");

        assertThatThrownBy(() -> activeAfter("7", 12, percent(100))).hasMessage("old");
        assertThat(table.latest().document()).isEqualTo(drained);
    }

    @Test
    void trafficThatCanFailOverDoesNotWaitForItsEngine() throws Exception {
        down.add("new");

        assertThat(activeAfter("7", 11, percent(60))).isEqualTo(percent(60));
    }
}
