package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static io.holdfast.conformance.seata.SeataAgentMachineIT.SALE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** State machines under the agent, with a log that truncates and transcodes text without an error. */
@Tag("nightly")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SeataAgentMachineLogIT {

    private final Database database = lossyDatabase();
    private final Server server = Server.launch("seata.acceptedRisks: []");
    private final Application shop = new Application(ClientVersion.SELECTED, "shop", Dialect.MARIADB, List.of(server),
            Application.WITH_AGENT, "driver.url=" + Dialect.MARIADB.driverUrl().replace("DATABASE", database.name())
                    + "&jdbcCompliantTruncation=false&sessionVariables=sql_mode=''");
    private Path directory;
    private Order order;

    SeataAgentMachineLogIT() throws Exception {
    }

    private static Database lossyDatabase() throws Exception {
        Database database = Dialect.MARIADB.database("lossy");
        for (String table : List.of("journal", "fault", "seata_state_machine_def", "seata_state_machine_inst",
                "seata_state_inst")) {
            database.execute("create table " + table + " like orders." + table,
                    "alter table " + table + " convert to character set latin1");
        }
        database.execute("alter table seata_state_machine_inst modify start_params varchar(900) character set utf8mb3");
        return database;
    }

    @BeforeEach
    void deploySale(@TempDir Path definitions) throws Exception {
        directory = definitions;
        order = database.newOrder();
        deploy(SALE);
    }

    @AfterAll
    void stop() {
        shop.close();
        server.close();
    }

    @Test
    void textThatFitsIsAccepted() throws Exception {
        assertThat(start("café")).startsWith("SU/null");

        assertThat(order.effects()).containsExactly("reserve", "pay");
    }

    @ParameterizedTest
    @CsvSource({"x, 1000", "😀, 1"})
    void changedParameterRefusesTheStart(String text, int repetitions) throws Exception {
        assertThatThrownBy(() -> start(text.repeat(repetitions))).hasMessageContaining("start_params would change");

        assertThat(order.effects()).isEmpty();
        assertThat(stored("id")).isEmpty();
    }

    @Test
    void changedResultStopsTheRunUntilItsRecovery() throws Exception {
        deploy(SALE.replace("reserve", "reserveInChinese"));

        assertThatThrownBy(() -> start("")).hasMessageContaining("output_params would change");

        String xid = stored("id").getFirst();
        eventually(() -> assertThat(server.output()).contains(xid + ":late:refused"));
        database.execute("update seata_state_machine_inst set gmt_updated = '2020-01-01'",
                "update seata_state_inst set gmt_started = '2020-01-01'");
        assertThat(shop.scenario("", "Machines.compensate", xid)).startsWith("UN/SU");
        assertThat(order.effects()).containsExactly("reserve", "release");
    }

    /** An unchanged value would let a concurrent recovery claim the instance too. */
    @RepeatedTest(3)
    void recoveryChangesTheOptimisticLockWithinOneSecond() throws Exception {
        start("");
        String before = stored("gmt_updated").getFirst();

        assertThat(shop.scenario("", "Machines.compensate", stored("id").getFirst())).startsWith("SU/SU");

        assertThat(stored("gmt_updated").getFirst()).isGreaterThan(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"unserializable", "verbose"})
    void exceptionThatDoesNotFitStillReachesItsCatch(String method) throws Exception {
        deploy(SALE.replace("pay", method));

        assertThat(start("")).startsWith("UN/SU");
        assertThat(order.effects()).containsExactly("reserve", "pay", "refund", "release");
    }

    @ParameterizedTest
    @CsvSource({"suspended, which Spring only logs", "nested, to a savepoint"})
    void lostWorkOfAStateIsAnIncident(String method, String reason) throws Exception {
        deploy(SALE.replace("pay", method));

        assertThat(start("")).startsWith("SU/null");

        String xid = stored("id").getFirst();
        eventually(() -> assertThat(server.output()).contains(xid + ":late:refused", reason));
    }

    @Test
    void retryThatIsNotStoredKeepsTheEarlierAttempt() throws Exception {
        deploy(SALE.replace("reserve", "reserveInChinese"));
        assertThatThrownBy(() -> start("")).hasMessageContaining("output_params would change");
        String xid = stored("id").getFirst();
        database.execute("update seata_state_machine_inst set gmt_updated = '2020-01-01'",
                "update seata_state_inst set gmt_started = '2020-01-01'",
                "alter table seata_state_inst add check (state_id_retried_for is null or machine_inst_id <> '" + xid
                        + "')");

        assertThatThrownBy(() -> shop.scenario("", "Machines.forward", xid)).hasMessageContaining("CONSTRAINT");

        assertThat(stored("status")).containsExactly("UN");
    }

    @ParameterizedTest
    @ValueSource(ints = {-8, 1})
    void instanceOfAnotherTimeZoneIsNotRecovered(int hours) throws Exception {
        assertThat(start("")).startsWith("SU/null");
        String xid = stored("id").getFirst();
        database.execute("update seata_state_machine_inst set gmt_started = gmt_started + interval " + hours
                + " hour where id = '" + xid + "'");

        assertThatThrownBy(() -> shop.scenario("", "Machines.compensate", xid))
                .hasMessageContaining("another time zone");

        assertThat(order.effects()).containsExactly("reserve", "pay");
    }

    @Test
    void unregisteredStatesOfOneSecondAreCompensatedInReverse() throws Exception {
        assertThat(start("")).startsWith("SU/null");
        String xid = stored("id").getFirst();
        database.execute("update seata_state_inst set id = concat('random', name), gmt_started = '2020-01-01'"
                + " where machine_inst_id = '" + xid + "'");

        assertThat(shop.scenario("", "Machines.compensate", xid)).startsWith("SU/SU");

        assertThat(order.effects()).containsExactly("reserve", "pay", "refund", "release");
    }

    @Test
    void statesAreCompensatedInReverseAlthoughTheClockHasGoneBack() throws Exception {
        assertThat(start("")).startsWith("SU/null");
        String xid = stored("id").getFirst();
        database.execute(
                "update seata_state_inst set gmt_started = '2020-01-01' where name = 'Pay' and machine_inst_id = '"
                        + xid + "'");

        assertThat(shop.scenario("", "Machines.compensate", xid)).startsWith("SU/SU");

        assertThat(order.effects()).containsExactly("reserve", "pay", "refund", "release");
    }

    @Test
    void recoveryContinuesAfterTheLastAttemptAlthoughTheClockHasGoneBack() throws Exception {
        assertThat(start("")).startsWith("SU/null");
        String xid = stored("id").getFirst();
        String payments = " where name = 'Pay' and machine_inst_id = '" + xid + "'";
        String first = database.column("select id from seata_state_inst" + payments).getFirst();
        database.execute("update seata_state_machine_inst set status = 'UN' where id = '" + xid + "'",
                "update seata_state_inst set status = 'UN', gmt_started = '2020-01-02'" + payments,
                "insert into seata_state_inst (machine_inst_id, id, name, type, status, is_for_update, state_id_retried_for, gmt_started, gmt_end)"
                        + " select machine_inst_id, concat(id, '.1'), name, type, status, is_for_update, id, '2020-01-01', gmt_end from seata_state_inst"
                        + payments);

        assertThat(shop.scenario("", "Machines.forward", xid)).startsWith("SU/null");

        assertThat(database.column("select id from seata_state_inst" + payments))
                .containsExactlyInAnyOrder(first, first + ".1", first + ".2");
    }

    @Test
    void runThatARecoveryHasClaimedBeginsNoFurtherState() throws Exception {
        deploy(SALE.replace("\"reserve\"", "\"reserveWhileClaimed\""));

        assertThatThrownBy(() -> start("")).hasMessageContaining("its next state was not begun");

        assertThat(order.effects()).containsExactly("reserve");
        assertThat(database.column("select name from seata_state_inst where machine_inst_id = '"
                + stored("id").getFirst() + "'")).containsExactly("Reserve");
    }

    @ParameterizedTest
    @ValueSource(strings = {"compensate", "forward"})
    void recoveryThatHasMissedAStateIsRefused(String recovery) throws Exception {
        deploy(SALE.replace("reserve", "reserveInChinese"));
        assertThatThrownBy(() -> start("")).hasMessageContaining("output_params would change");
        String xid = stored("id").getFirst();
        database.execute("update seata_state_machine_inst set gmt_updated = '2020-01-01'",
                "update seata_state_inst set gmt_started = '2020-01-01'");
        // It stands for the earlier run, whose insertion commits while the claim waits for the row.
        database.execute("create trigger late_state before update on seata_state_machine_inst for each row"
                + " insert ignore into seata_state_inst (machine_inst_id, id, name, type, status, is_for_update, gmt_started)"
                + " values (new.id, 'late', 'Pay', 'ServiceTask', 'RU', true, '2020-01-02')");
        try {
            assertThatThrownBy(() -> shop.scenario("", "Machines." + recovery, xid))
                    .hasMessageContaining("has begun another state");
        } finally {
            database.execute("drop trigger late_state");
        }

        assertThat(order.effects()).containsExactly("reserve");
    }

    @Test
    void changedEndIsNotStored() throws Exception {
        assertThatThrownBy(() -> start("票")).hasMessageContaining("end_params would change");

        assertThat(stored("end_params")).containsOnlyNulls();
    }

    @Test
    void changedDefinitionIsRefused() {
        assertThatThrownBy(() -> deploy(SALE.replace("[free] == true", "[free] == '票'")))
                .hasMessageContaining("content would change");
    }

    private void deploy(String definition) throws Exception {
        shop.scenario("", "Machines.deploy", "database",
                Files.writeString(directory.resolve("machine.json"), definition).toUri().toString());
    }

    private String start(String note) {
        return shop.scenario("", "Machines.start", "sale", order.id(), "note", note);
    }

    private List<String> stored(String column) throws Exception {
        return database
                .column("select " + column + " from seata_state_machine_inst where business_key = '" + order.id()
                        + "'");
    }
}
