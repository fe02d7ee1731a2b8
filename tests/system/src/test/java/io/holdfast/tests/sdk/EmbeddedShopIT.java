package io.holdfast.tests.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Holdfast;
import io.holdfast.components.FreePort;
import io.holdfast.components.WorkDirectory;
import io.holdfast.examples.process.EmbeddedDatabase;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * An application with its coordinator inside is killed again and again while it sells. Then a server takes over its folder. Each order ends as
 * its buyer was told, with each effect once. {@code -Dholdfast.kills=N} says how often (2).
 */
@Tag("nightly")
class EmbeddedShopIT {

    private static final int KILLS = Integer.getInteger("holdfast.kills", 20);
    private static final int BUYERS = 8;
    private static final int ORDERS_BETWEEN = 100;
    private static final Duration LIMIT = Duration.ofSeconds(90);

    @Test
    void whatABuyerWasToldStaysTrue(@TempDir Path directory) throws Exception {
        try (WorkDirectory files = WorkDirectory.create(); EmbeddedDatabase postgres = EmbeddedDatabase.start(files)) {
            DataSource db = EmbeddedShop.pool(postgres.url("postgres"));
            execute(db, "create table accounts (name text primary key, free bigint, held bigint, gone bigint)");
            execute(db, "insert into accounts values ('goods', 1000000, 0, 0), ('money', 10000000, 0, 0)");
            Path folder = directory.resolve("data");
            Path said = directory.resolve("said.txt");
            for (int i = 0; i < KILLS; i++) {
                sellAndDie(postgres.url("postgres"), folder, said);
            }

            try (ServerProcess server = ServerProcess.start(folder, FreePort.choose());
                    Holdfast holdfast = Holdfast.connect(Map.of("holdfast.server", server.url()))) {
                server.awaitListening();
                EmbeddedShop.offer(holdfast, db);
                Eventually.holds("nothing is held", LIMIT,
                        () -> number(db, "select count(*) from holdfast_fence where state = 'tried'") == 0);
            }
            judge(db, Files.readAllLines(said));
        }
    }

    private static void sellAndDie(String url, Path folder, Path said) throws Exception {
        long before = Files.exists(said) ? Files.readAllLines(said).size() : 0;
        Process shop = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1", "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow", "-cp", System.getProperty("java.class.path"),
                EmbeddedShop.class.getName(), url, folder.toString(), Integer.toString(BUYERS))
                .redirectOutput(ProcessBuilder.Redirect.appendTo(said.toFile()))
                .redirectError(ProcessBuilder.Redirect.INHERIT).start();
        ServerProcess.neverOutlives(shop);
        try {
            Eventually.holds("it sells", LIMIT, () -> {
                assertThat(shop.isAlive()).as("the shop runs").isTrue();
                return Files.readAllLines(said).size() > before + ORDERS_BETWEEN;
            });
        } finally {
            shop.destroyForcibly().waitFor();
        }
    }

    private static void judge(DataSource db, List<String> said) throws SQLException {
        int told = 0;
        for (String line : said) {
            String[] words = line.split(" ");
            if (words.length == 2 && (words[1].equals("confirmed") || words[1].equals("cancelled"))) {
                told++;
                long confirmed = number(db, "select count(*) from holdfast_fence where state = 'confirmed' and gid = '"
                        + words[0] + "'");
                assertThat(confirmed).as(line).isEqualTo(words[1].equals("confirmed") ? 2 : 0);
            }
        }
        assertThat(told).isGreaterThan(KILLS * ORDERS_BETWEEN / 2);
        long sold = number(db,
                "select count(*) from holdfast_fence where state = 'confirmed' and branch_id like 'goods%'");
        assertThat(number(db, "select gone from accounts where name = 'goods'")).isEqualTo(sold);
        assertThat(number(db, "select gone from accounts where name = 'money'")).isEqualTo(10 * sold);
        assertThat(number(db, "select sum(held) from accounts")).isZero();
        assertThat(number(db, "select free + gone from accounts where name = 'goods'")).isEqualTo(1_000_000);
    }

    private static void execute(DataSource db, String sql) throws SQLException {
        try (Connection connection = db.getConnection(); Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static long number(DataSource db, String sql) throws SQLException {
        try (Connection connection = db.getConnection();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(sql)) {
            row.next();
            return row.getLong(1);
        }
    }
}
