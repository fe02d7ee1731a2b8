package io.holdfast.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.config.ConfigException;
import io.holdfast.seata.translation.DatabaseAliases;
import io.holdfast.seata.translation.TranslationOptions;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How {@link ConfigLoader} reads the {@code seata.*} settings. */
class SeataConfigTest {

    private final Path directory;

    SeataConfigTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void portIsOffByDefaultAndZeroTurnsItOff() throws IOException {
        assertThat(ConfigLoader.load(null, Map.of()).seata()).isNull();
        assertThat(load("seata: {port: 0, advertise: '10.0.0.5:8091'}").seata()).isNull();
    }

    @Test
    void portAdvertisesTheBindAddress() throws IOException {
        assertThat(ConfigLoader
                .load(null,
                        Map.of(Setting.SEATA_PORT, List.of("8091")))
                .seata())
                .isEqualTo(new SeataConfig(8091, "127.0.0.1:8091",
                        new TranslationOptions(DatabaseAliases.NONE, 100, true, false), List.of(),
                        null));
        assertThat(seata("listen: '::1'\nseata.port: 8091").advertised())
                .isEqualTo("[::1]:8091");
    }

    @Test
    void fileSetsEverything() throws IOException {
        SeataConfig config = seata("""
                seata:
                  port: 8091
                  advertise: 10.0.0.5:18091
                  registry: nacos://user:sesame@10.0.0.9:8848
                  predecessors: [10.0.0.6:8091]
                  resourceAliases:
                    - jdbc:mysql://db:3306/shop jdbc:mysql://proxy:6033/shop
                  lockWaitMillis: 0
                  sequentialCalls: false
                  requireAgent: true
                """);

        assertThat(config.advertised()).isEqualTo("10.0.0.5:18091");
        assertThat(config.predecessors()).containsExactly(URI.create("tcp://10.0.0.6:8091"));
        assertThat(config.translation()).isEqualTo(new TranslationOptions(new DatabaseAliases(
                Map.of("db:3306/shop", List.of("proxy:6033/shop"), "proxy:6033/shop", List.of("db:3306/shop"))), 0,
                false, true));
        assertThat(config.registry()).isNotNull();
        assertThat(config.toString()).doesNotContain("sesame");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            advertise: '10.0.0.5:8091'                                            | seata.port
            registry: 'nacos://10.0.0.9:8848'                                     | seata.port
            port: 65536                                                           | seata.port
            port: 8091, advertise: 10.0.0.5                                       | HOST:PORT
            port: 8091, advertise: '0.0.0.0:8091'                                 | HOST:PORT
            port: 8091, advertise: '10.0.0.5:8091/path'                           | HOST:PORT
            port: 8091, advertise: 'a-name-that-is-too-long-for-an-xa-id.example:8091' | at most 44
            port: 8091, predecessors: ['127.0.0.1:8091']                          | other servers
            port: 8091, predecessors: [old]                                       | seata.predecessors
            port: 8091, resourceAliases: ['jdbc:mysql://db/shop']                 | seata.resourceAliases
            port: 8091, lockWaitMillis: 5001                                      | seata.lockWaitMillis
            port: 8091, registry: 'redis://10.0.0.9:6379'                         | seata.registry
            """)
    void invalidValueIsRejected(String keys, String message) {
        assertThatThrownBy(() -> load("seata: {" + keys + "}")).isInstanceOf(ConfigException.class)
                .hasMessageContaining(message);
    }

    @Test
    void wildcardAddressRequiresAnAdvertisedOne() {
        assertThatThrownBy(
                () -> load("listen: 0.0.0.0\ntoken: correct-horse-battery\ninsecure: true\nseata.port: 8091"))
                .isInstanceOf(ConfigException.class).hasMessageContaining("--seata-advertise");
    }

    private SeataConfig seata(String yaml) throws IOException {
        return Objects.requireNonNull(load(yaml).seata());
    }

    private ServerConfig load(String yaml) throws IOException {
        return ConfigLoader.load(Files.writeString(directory.resolve("holdfast.yaml"), yaml), Map.of());
    }
}
