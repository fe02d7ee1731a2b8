package io.holdfast.node.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.auth.AccessToken;
import io.holdfast.config.ConfigException;
import io.holdfast.core.Limits;
import io.holdfast.engine.EngineOptions.SnapshotOptions;
import io.holdfast.engine.Retention;
import io.holdfast.testkit.tls.TestAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConfigLoaderTest {

    @TempDir
    Path directory;

    @Test
    void theSecondPortIsAnotherOne() throws Exception {
        assertThat(load("dtm:\n  grpcPort: 36790\n", Map.of()).dtmGrpcPort()).isEqualTo(36_790);
        assertThatThrownBy(() -> load("port: 36790\ndtm.grpcPort: 36790\n", Map.of()))
                .hasMessageContaining("dtm.grpcPort").hasMessageContaining("different from port");
    }

    @Test
    void nothingConfiguredIsTheDefault() {
        ServerConfig config = ConfigLoader.load(null, Map.of());

        assertThat(config).isEqualTo(new ServerConfig(Path.of("./data"), "127.0.0.1", 36_789,
                List.of("127.0.0.0/8", "::1/128"), null, null, false,
                new Limits(1_000_000, Math.min(4L << 30, Runtime.getRuntime().maxMemory() / 2), 1_000, 50_000),
                SnapshotOptions.DEFAULT, 8 << 20, 10_000, null, null, WorkersConfig.NONE));
    }

    @Test
    void aFileSetsEverything() throws IOException {
        ServerConfig config = load("""
                data: /somewhere
                listen: ::1
                port: 0
                allow: [10.0.0.0/8, pay.internal]
                token: correct-horse-battery
                insecure: true
                drainMillis: 2_500
                limits:
                  maxUnfinished: 10
                  maxLiveBytes: 2000000
                  maxBranches: 20
                  maxFinished: 10_000
                  maxRequestBytes: 100000
                retention:
                  confirmedMillis: 60_000
                  cancelledMillis: 70_000
                  settledMillis: 0
                store:
                  minFreeBytes: 1000000
                  snapshotBytes: 70000
                backup:
                  directory: /elsewhere
                """, Map.of());

        assertThat(config.data()).isEqualTo(Path.of("/somewhere"));
        assertThat(config.backups()).isEqualTo(Path.of("/elsewhere"));
        assertThat(config.listenAddress().isLoopbackAddress()).isTrue();
        assertThat(config.port()).isZero();
        assertThat(config.allow()).containsExactly("10.0.0.0/8", "pay.internal");
        assertThat(config.token()).isNotNull();
        assertThat(config.toString()).doesNotContain("horse");
        assertThat(config.insecure()).isTrue();
        assertThat(config.limits()).isEqualTo(new Limits(10, 2_000_000, 20, 10_000));
        assertThat(config.snapshots().retention()).isEqualTo(new Retention(60_000, 70_000, 0));
        assertThat(config.snapshots().minFreeBytes()).isEqualTo(1_000_000);
        assertThat(config.snapshots().snapshotBytes()).isEqualTo(70_000);
        assertThat(config.maxRequestBytes()).isEqualTo(100_000);
        assertThat(config.drainMillis()).isEqualTo(2_500);
    }

    @Test
    void aNodeOfAGroupTakesSnapshotsMoreRarely() throws IOException {
        String group = "cluster: {node: n1, members: [\"n1 127.0.0.1:36791 http://127.0.0.1:36789\"]}\n";
        assertThat(load("{}", Map.of()).snapshots().snapshotBytes()).isEqualTo(8 << 20);
        assertThat(load(group, Map.of()).snapshots().snapshotBytes()).isEqualTo(32 << 20);
        assertThat(load(group + "store.snapshotBytes: 1MiB\n", Map.of()).snapshots().snapshotBytes())
                .isEqualTo(1 << 20);
    }

    @Test
    void optionsWinOverTheFile() throws IOException {
        ServerConfig config = load("port: 1\ndata: file\n", Map.of(Setting.PORT, List.of("2")));

        assertThat(config.port()).isEqualTo(2);
        assertThat(config.data()).isEqualTo(Path.of("file"));
    }

    @Test
    void valueThatAnOptionReplacesIsNotChecked() throws IOException {
        assertThat(load("data: \u201cCHANGE-ME\u201d\n", Map.of(Setting.DATA, List.of("given"))).data())
                .isEqualTo(Path.of("given"));
    }

    @Test
    void anEmptyFileIsAnError() {
        for (String text : List.of("", " \n", "# only a comment\n", "---\n")) {
            assertThatThrownBy(() -> load(text, Map.of())).isInstanceOf(ConfigException.class)
                    .hasMessageContaining("is empty");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            prot: 1                        | prot: unknown key; the nearest valid keys are port
            limit: {maxBranches: 1}        | limit.maxBranches: unknown key; the nearest valid keys are limits.maxBranches
            maxUnfinished: 1               | limits.maxUnfinished
            limits: {maxUnfinishd: 1}      | limits.maxUnfinishd: unknown key; the nearest valid keys are limits.maxUnfinished
            port: 65536                    | port=65536 is not allowed; allowed: a whole number from 0 to 65535
            port: many                     | port=many is not allowed; allowed: a whole number
            port: [1, 2]                   | port=[1, 2] is not allowed; allowed: one value
            allow: [[1]]                   | allow[0]: is a list or a map
            allow: [10.0.0.0/99]           | allow=10.0.0.0/99 is not allowed; allowed: a prefix length from 0 to 32
            listen: 0.0.0.0                | listen=0.0.0.0 is not allowed; allowed: a loopback address, unless a token
            listen: no.such.host.invalid   | listen=no.such.host.invalid is not allowed; allowed: an address
            token: short                   | token (of 5 characters) is not allowed; allowed: 16 to 1024
            tokenFile: /does/not/exist     | tokenFile=/does/not/exist is not allowed; allowed: a readable file
            insecure: maybe                | insecure=maybe is not allowed; allowed: true, false
            limits: {maxRequestBytes: 1}   | limits.maxRequestBytes=1 is not allowed; allowed: a whole number from 65536 to 67108864 (bytes), or one with a unit, for example 32MiB
            drainMillis: -1                | drainMillis=-1 is not allowed
            tls: {certificate: /x}         | tls.certificate and tls.key must be set together
            'tls: {certificate: /no, key: /no}' | tls.certificate=/no is not allowed; allowed: a readable PEM file
            - a list                       | must be a map
            port: [                        | is not valid YAML
            """)
    void anErrorNamesKeyValueAndWhatIsAllowed(String yaml, String says) {
        assertThatThrownBy(() -> load(yaml, Map.of())).isInstanceOf(ConfigException.class).hasMessageContaining(says);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            port: 1§port: 2                                 | line 2: port: is set twice
            limits.maxFinished: 10000§limits: {maxFinished: 20000} | line 2: limits.maxFinished: is set twice, first at
            limits: {maxBranches: 5}§limits: {maxFinished: 20000}  | line 2: limits: is set twice
            data: ~                                         | line 1: data: has no value
            data: null                                      | line 1: data: has no value
            allow:§  - a§  -                                | line 3: allow[1]: has no value
            data: ~/holdfast                                | line 1: data=~/holdfast is not allowed; allowed: a literal path
            'data: ${HOME}/holdfast'                        | line 1: data=${HOME}/holdfast is not allowed
            data: $HOME/holdfast                            | line 1: data=$HOME/holdfast is not allowed
            backup: {directory: /mnt/$USER/x}               | line 1: backup.directory=/mnt/$USER/x is not allowed
            data: !env HOLDFAST_DATA                        | line 1: data: has a YAML tag
            data: a\u00a0b                                  | line 1: data: contains an invisible character (U+00A0)
            data: “/data”                                   | line 1: data: begins with a typographic quote
            data: a§---§port: 1                             | line 3: a second document begins here
            port: 010                                       | line 1: port: YAML reads 010 as octal
            port: 1e-3                                      | line 1: port=1e-3 is not allowed; allowed: a whole number from 0 to 65535
            port: 1_000 B                                   | line 1: port=1_000 B is not allowed
            drainMillis: 1M                                 | line 1: drainMillis=1M is not allowed; allowed: a whole number from 0 to 600000 (milliseconds)
            drainMillis: 11min                              | line 1: drainMillis=11min is not allowed
            store: {minFreeBytes: 99999999999 TB}           | line 1: store.minFreeBytes=99999999999 TB is not allowed
            limits: 5                                       | line 1: limits: must be a map
            port:80                                         | line 1: must be a map of KEY: VALUE pairs
            data: a§§limits:§\tmaxFinished: 1               | line 4 is not valid YAML
            data: a§port\u00a0: 1                           | line 2: a key: contains an invisible character (U+00A0)
            data: a§limits:\u00a0§  maxFinished: 10000     | line 3 is not valid YAML: could not find expected ':'; an invisible character (U+00A0) precedes the error
            {a: 1}: 5                                       | line 1: a key: is a list or a map
            """)
    void whatCouldBeMisreadIsRefusedWithItsLine(String yaml, String says) {
        assertThatThrownBy(() -> load(yaml.replace('§', '\n'), Map.of())).isInstanceOf(ConfigException.class)
                .hasMessageStartingWith(directory.resolve("holdfast.yaml") + " " + says);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0                | 0
            2500             | 2500
            2_500            | 2500
            +2500            | 2500
            ２５００         | 2500
            0x10             | 16
            0b11             | 3
            0800             | 800
            '"0100"'         | 100
            '" 2500 "'       | 2500
            [2500]           | 2500
            2500ms           | 2500
            30s              | 30000
            30 s             | 30000
            2min             | 120000
            2m               | 120000
            """)
    void aNumberIsTakenHoweverItIsWritten(String written, int drainMillis) throws IOException {
        assertThat(load("drainMillis: " + written, Map.of()).drainMillis()).isEqualTo(drainMillis);
    }

    @ParameterizedTest
    @CsvSource({"32MiB,33554432", "512 MB,512000000", "512mb,512000000", "1GiB,1073741824", "7kB,7000", "7KiB,7168",
            "2TB,2000000000000", "1 B,1", "1.048576e+06,1048576", "1.0E7,10000000"})
    void bytesHaveUnits(String written, long minFreeBytes) throws IOException {
        assertThat(load("store: {minFreeBytes: " + written + "}", Map.of()).snapshots().minFreeBytes())
                .isEqualTo(minFreeBytes);
    }

    @ParameterizedTest
    @CsvSource({"true,true", "True,true", "yes,true", "on,true", "ON,true", "'\"true\"',true", "false,false",
            "no,false",
            "off,false"})
    void aFlagIsTakenHoweverItIsWritten(String written, boolean insecure) throws IOException {
        assertThat(load("insecure: " + written, Map.of()).insecure()).isEqualTo(insecure);
    }

    @Test
    void aValueIsTheTextThatStandsThere() throws IOException {
        assertThat(load("data: 0777\ntoken: 1111222233334444e2", Map.of())).satisfies(config -> {
            assertThat(config.data()).isEqualTo(Path.of("0777"));
            assertThat(Objects.requireNonNull(config.token()).matches("1111222233334444e2")).isTrue();
        });
        assertThat(load("backup:\n  directory: &disk /vol\ndata: *disk", Map.of()).data()).isEqualTo(Path.of("/vol"));
        assertThat(load("data: |\n  /vol\n", Map.of()).data()).isEqualTo(Path.of("/vol"));
        assertThat(load("data: ./~/x", Map.of()).data()).isEqualTo(Path.of("./~/x"));
    }

    @Test
    void aSectionMayBeEmptyOrWrittenWithDots() throws IOException {
        assertThat(load("limits:\n#  maxFinished: 1\ncluster: {}\n---\n", Map.of()).limits().maxFinished())
                .isEqualTo(50_000);
        ServerConfig config = load("limits.maxBranches: 7\nlimits:\n  maxFinished: 20_000", Map.of());
        assertThat(config.limits().maxBranches()).isEqualTo(7);
        assertThat(config.limits().maxFinished()).isEqualTo(20_000);
    }

    @Test
    void theEncodingAndTheEndsOfLinesOfAnyEditorAreTaken() throws IOException {
        String yaml = "# für München\r\nport: 80\r\ndata: /größe\r\n";
        Path file = directory.resolve("holdfast.yaml");
        for (byte[] bytes : List.of(("\uFEFF" + yaml).getBytes(UTF_8), ("\uFEFF" + yaml).getBytes(UTF_16LE),
                ("\uFEFF" + yaml).getBytes(UTF_16BE), yaml.getBytes(UTF_16LE), yaml.getBytes(UTF_16BE))) {
            ServerConfig config = ConfigLoader.load(Files.write(file, bytes), Map.of());
            assertThat(config.port()).isEqualTo(80);
            assertThat(config.data()).isEqualTo(Path.of("/größe"));
        }
        Files.write(file, yaml.getBytes(ISO_8859_1));
        assertThatThrownBy(() -> ConfigLoader.load(file, Map.of())).isInstanceOf(ConfigException.class)
                .hasMessageContaining("line 1 is not valid UTF-8: save the file as UTF-8");
    }

    @Test
    void whatIsWrongOnTheCommandLineIsSaidToStandThere() {
        assertThatThrownBy(() -> load("port: 1", Map.of(Setting.PORT, List.of("x"))))
                .hasMessageStartingWith("--port: port=x");
        assertThatThrownBy(() -> load("port: 1", Map.of(Setting.TOKEN, List.of("x"))))
                .hasMessageStartingWith("HOLDFAST_TOKEN: token (of 1 characters)");
        assertThatThrownBy(() -> load("port: 1", Map.of(Setting.DATA, List.of("~/x"))))
                .hasMessageStartingWith("--data: data=~/x");
    }

    @Test
    void aMissingFileIsSaid() {
        Path missing = directory.resolve("missing.yaml");

        assertThatThrownBy(() -> ConfigLoader.load(missing, Map.of())).isInstanceOf(ConfigException.class)
                .hasMessageContaining(missing.toString());
    }

    @Test
    void anotherAddressThanLoopbackNeedsTokenAndTls() throws Exception {
        Map<Setting, List<String>> open = Map.of(Setting.LISTEN, List.of("0.0.0.0"), Setting.TOKEN,
                List.of("correct-horse-battery"));
        assertThatThrownBy(() -> ConfigLoader.load(null, open)).hasMessageContaining("TLS")
                .hasMessageContaining("--insecure").hasMessageNotContaining("horse");

        assertThat(load("insecure: true", open).listen()).isEqualTo("0.0.0.0");
        TestAuthority.Identity identity = TestAuthority.create(directory.resolve("authority")).sign("a",
                "ip:127.0.0.1");
        assertThat(load("tls:\n  certificate: " + identity.certificate() + "\n  key: " + identity.key(), open).tls())
                .isNotNull();
    }

    @Test
    void aTokenMayStandInAFileOfItsOwn() throws IOException {
        Path file = Files.writeString(directory.resolve("token"), "correct-horse-battery\n");
        @Nullable
        AccessToken token = load("tokenFile: " + file, Map.of()).token();

        assertThat(token).isNotNull().satisfies(t -> {
            assertThat(t.matches("correct-horse-battery")).isTrue();
            assertThat(t.matches("correct-horse-batterz")).isFalse();
            assertThat(t.matches("")).isFalse();
        });
        assertThatThrownBy(() -> load("tokenFile: " + file + "\ntoken: correct-horse-battery", Map.of()))
                .hasMessageContaining("one of them");
    }

    @Test
    void thereMayBeSeveralTokens() throws IOException {
        Path file = Files.writeString(directory.resolve("token"),
                "\uFEFFcorrect-horse-battery\r\nstaple-battery-horse\r\n",
                UTF_16LE);
        for (String yaml : List.of("tokenFile: " + file, "token: [correct-horse-battery, staple-battery-horse]",
                "token: |\n  correct-horse-battery\n  staple-battery-horse\n")) {
            AccessToken token = Objects.requireNonNull(load(yaml, Map.of()).token());
            assertThat(token.value()).isEqualTo("correct-horse-battery");
            assertThat(token.matches("staple-battery-horse")).isTrue();
        }
        assertThatThrownBy(() -> load("token: [correct-horse-battery, short]", Map.of()))
                .hasMessageContaining("token (of 5 characters)").hasMessageNotContaining("horse");
        assertThatThrownBy(() -> load("token: [" + "correct-horse-battery, ".repeat(5) + "]", Map.of()))
                .hasMessageContaining("5 tokens are not allowed; allowed: 1 to 4");
    }

    @Test
    void aRunningServerTakesOverTokensOnly() throws IOException {
        ServerConfig before = load("token: correct-horse-battery\nport: 1", Map.of());
        assertThat(before.differsInSecretsOnly(load("token: staple-battery-horse\nport: 1", Map.of()))).isTrue();
        assertThat(before.differsInSecretsOnly(load("token: staple-battery-horse\nport: 2", Map.of()))).isFalse();
        assertThat(before.differsInSecretsOnly(load("port: 1", Map.of()))).isFalse();
    }

    private ServerConfig load(String yaml, Map<Setting, List<String>> options) throws IOException {
        return ConfigLoader.load(Files.writeString(directory.resolve("holdfast.yaml"), yaml), options);
    }
}
