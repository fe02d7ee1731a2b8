package io.holdfast.migration.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.config.ConfigException;
import io.holdfast.etcd.EtcdAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MoveFileTest {

    private static final String LEAST = """
            service: order-service
            journal: jdbc:mariadb://10.0.0.6/mall_order
            old: {engine: "http://10.0.0.7:36789"}
            new: {engine: "http://10.0.0.9:36789"}
            """;

    @Test
    void aShortFileHasTheDefaults() {
        Settings settings = MoveFile.parse("move.yaml", LEAST);

        assertThat(settings.steps()).extracting(Step::toString).containsExactly("0%", "1%", "5%", "20%", "50%", "100%",
                "drain");
        assertThat(settings.old().name() + " " + settings.fresh().name()).isEqualTo("dtm holdfast");
        assertThat(settings.holdAt(Step.parse("1%"))).isEqualTo(Duration.ofMinutes(10));
        assertThat(settings.holdAt(Step.parse("50%"))).isEqualTo(Duration.ofHours(24));
        assertThat(settings.after(Step.parse("5%"))).hasToString("20%");
        assertThat(settings.after(Step.parse("7%"))).hasToString("20%");
        assertThat(settings.after(Step.parse("drain"))).isNull();
    }

    @Test
    void fullWidthSpaceAfterANameIsIgnored() {
        assertThat(MoveFile.parse("move.yaml", LEAST.replace("order-service", "order-service\u3000")).service())
                .isEqualTo("order-service");
    }

    /** Clients of dtm are configured with the longer address. */
    @Test
    void theAddressOfAClientWillDo() {
        assertThat(MoveFile.parse("move.yaml", LEAST.replace("7:36789", "7:36789/api/dtmsvr/")).old().engine())
                .isEqualTo("http://10.0.0.7:36789");
    }

    @Test
    void aTimeCountsFromItsStepOnWhateverStepsThereAre() {
        Settings settings = MoveFile.parse("move.yaml", LEAST + "steps: [0%, 30%, 100%]");
        assertThat(settings.holdAt(Step.parse("30%"))).isEqualTo(Duration.ofHours(24));
        assertThat(settings.holdAt(Step.parse("7%"))).isEqualTo(Duration.ofMinutes(10));
        assertThat(settings.after(Step.parse("100%"))).isNull();
        assertThat(MoveFile.parse("move.yaml", LEAST + "steps: [0%, drain]").after(Step.parse("100%")))
                .hasToString("drain");
    }

    @Test
    void noPasswordIsStoredOrShown() {
        Settings settings = MoveFile.parse("move.yaml",
                LEAST.replace("//10.0.0.6/mall_order", "//10.0.0.6/mall_order?password=secret"));
        assertThat(settings.shownJournal()).isEqualTo("jdbc:mariadb://10.0.0.6/mall_order");
        assertThat(settings.toJson()).doesNotContain("secret");
    }

    @Test
    void whatIsStoredIsReadAgain() {
        Settings settings = MoveFile.parse("move.yaml",
                LEAST + """
                        steps: [0%, shadow, 0.5%, 100%]
                        hold: {shadow: 2h}
                        forward: auto
                        gates: {least: 20, failed: 0.7%, slow: 57.3%, sql: ["select 1 where 1 = 2"], contested: [insufficient_stock]}
                        """);

        Settings read = MoveFile.parse("stored", settings.toJson());

        assertThat(read.toJson()).isEqualTo(settings.toJson());
        assertThat(read.gates()).isEqualTo(settings.gates());
        assertThat(read.steps()).isEqualTo(settings.steps());
        assertThat(read.isAuto()).isTrue();
        assertThat(read.judgesAs(settings)).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', value = {
            "serivce: x | line 5: serivce: unknown field; allowed: service, journal",
            "steps: [5%, 1%] | line 5: steps: goes from 5% to 1%",
            "steps: [drain, 100%] | drain at the end", "steps: [] | steps: is empty",
            "steps: [5%, 500%] | allowed: a percentage such as 5%",
            "forward: maybe | allowed: by hand, auto", "keep: 2 weeks | allowed: for example 60s",
            "hold: {5%: soon} | 5%",
            "gates: {failed: lots} | gates.failed: \"lots\" is not allowed; allowed: 0% to 100%",
            "keep: 7 | has no unit", "keep: 604800 | has no unit", "hold: {0%: 600} | has no unit",
            "hold: {0%: -5} | out of range",
            "hold: {5: 1m, 5%: 2m} | defined twice", "gates: {window: 60} | has no unit",
            "gates: {slow: 0.1} | allowed: 0.1% or 10%",
            "gates: {ask: shop/health} | invalid URL", "steps: [0, 0.05, 1] | fractions",
            "keys: {merchant: {gid: '('}} | not a regular expression",
            "keys: {key: {header: A, query: b}} | one source per entry", "upstreams: [{name: dtm}] | distinct names",
            "upstreams: [{name: x, engine: 'http://u:p@a'}] | contains credentials",
            "upstreams: [{name: x, engine: 'http://a', grpc: a}] | HOST:PORT",
            "gates: {least: -1} | a non-negative integer"})
    void aMistakeIsNamed(String line, String message) {
        assertThatThrownBy(() -> MoveFile.parse("move.yaml", LEAST + line)).isInstanceOf(ConfigException.class)
                .hasMessageContaining(message);
    }

    @Test
    void aPasswordBeforeTheHostOfTheJournalIsRefusedWithoutRepeatingIt() {
        assertThatThrownBy(
                () -> MoveFile.parse("move.yaml", LEAST.replaceFirst("jdbc:\\S+", "jdbc:mariadb://u:S3CRET@db/x")))
                .hasMessageContaining("HOLDFAST_JOURNAL_PASSWORD").hasMessageNotContaining("S3CRET");
    }

    @Test
    void aQueryMayContainAnyCharacter() {
        String query = "select 1 from orders where name = 'a\u3000b'";
        Settings settings = MoveFile.parse("move.yaml", LEAST + "gates: {sql: [\"" + query + "\"]}");

        assertThat(MoveFile.parse("stored", settings.toJson()).gates().sql()).containsExactly(query);
    }

    @Test
    void storedSettingsKeepTheirFormat() {
        assertThat(MoveFile.parse("move.yaml", LEAST + "steps: [0.5%, drain]").toJson()).isEqualTo("""
                {"service":"order-service","journal":"jdbc:mariadb://10.0.0.6/mall_order",\
                "old":{"name":"dtm","type":"saga","engine":"http://10.0.0.7:36789","reading":false,"flows":[]},\
                "new":{"name":"holdfast","engine":"http://10.0.0.9:36789"},"steps":["0.5%","drain"],\
                "hold":{"0%":"600000ms","20%":"86400000ms"},"forward":"by hand","keep":"172800000ms",\
                "gates":{"window":"60000ms","least":200,"mismatches":0,"failed":"0.1%","slow":"10%",\
                "changedOver":"1%","differs":"1%","contested":[],"sql":[],"ask":[]}}""");
    }

    @Test
    void readsClustersKeysAndPlausibleNumbers() {
        Settings settings = MoveFile.parse("move.yaml", LEAST + """
                upstreams: [{name: east, engine: "http://a:1, http://b:1/api/dtmsvr", flows: "/a, /b"}]
                keys: {merchant: [{header: X-Shop}, {payload: "$.items[0].shop"}]}
                keep: 172800000
                gates: {slow: 10, failed: 0.1, window: 60000}
                """);

        assertThat(settings.others().getFirst().engines()).containsExactly("http://a:1", "http://b:1");
        assertThat(settings.others().getFirst().flows()).containsExactly("/a", "/b");
        assertThat(settings.keys().merchant()).containsExactly(new KeySource.Header("X-Shop"),
                new KeySource.Payload(List.of("items", "0", "shop")));
        assertThat(settings.toJson()).as("older controllers can read it")
                .isEqualTo(MoveFile.parse("move.yaml", LEAST).toJson());
    }

    @Test
    void etcdFilesAreRelativeToTheSettingsFile(@TempDir Path directory) throws IOException {
        Path ca = Files.createFile(Files.createDirectory(directory.resolve("a @&b")).resolve("c.pem"));
        Path file = Files.writeString(ca.resolveSibling("move.yaml"),
                LEAST + "rules: etcds://u:p?ca=c.pem&@etcd?ca=c.pem");

        EtcdAddress address = EtcdAddress.parse(String.valueOf(MoveFile.read(file).rules()), name -> null);

        assertThat(address.tls()).isEqualTo(new EtcdAddress.Tls(ca, null, null));
        assertThat(address.credentials()).isEqualTo(new EtcdAddress.Credentials("u", "p?ca=c.pem&"));
    }
}
