package io.holdfast.tests.sdk;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.Try;
import io.holdfast.client.Holdfast;
import io.holdfast.components.FreePort;
import io.holdfast.fence.Dialect;
import io.holdfast.fence.Fence;
import io.holdfast.fence.FenceSettings;
import io.holdfast.tests.process.ServerProcess;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.jdbc.core.JdbcTemplate;

@Tag("extended")
class FenceCleanUpIT {

    private static final int EXPIRED = 2_500;

    @Branch("seats")
    public interface Seats {
        @Try
        void hold();

        @Confirm
        void sell();

        @Cancel
        void free();
    }

    @Test
    void onlyTheRowsOfOpenTransactionsStay(@TempDir Path data) throws Exception {
        try (ServerProcess server = ServerProcess.start(data, FreePort.choose());
                SqlServers databases = new SqlServers();
                HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(databases.create(Dialect.POSTGRESQL, "shop"));
            JdbcTemplate jdbc = new JdbcTemplate(pool);
            Fence fence = Fence.local(pool, FenceSettings.defaults().withCreate(FenceSettings.Create.ALWAYS));
            server.awaitListening();
            try (Holdfast holdfast = Holdfast.connect(Map.of("holdfast.server", server.url()))) {
                Seats seats = holdfast.register(Seats.class,
                        (Seats) Proxy.newProxyInstance(Seats.class.getClassLoader(),
                                new Class<?>[]{Seats.class}, (proxy, method, arguments) -> null),
                        fence);
                holdfast.tcc().gid("finished").run(seats::hold).get();
                holdfast.tcc().gid("open").run(() -> {
                    seats.hold();
                    jdbc.update("insert into holdfast_fence select 'unknown-' || n, 'old', 'confirmed', 0, n"
                            + " from generate_series(1, ?) n", EXPIRED);
                    jdbc.update("insert into holdfast_fence values ('finished', 'old', 'confirmed', 0, 150),"
                            + " ('open', 'old', 'confirmed', 0, 150)");
                    assertThat(cleanAll(fence)).isEqualTo(EXPIRED + 1);
                }).get();
            }
            assertThat(jdbc.queryForList("select gid from holdfast_fence where branch_id = 'old'", String.class))
                    .containsExactly("open");
        }
    }

    private static int cleanAll(Fence fence) {
        int deleted = 0;
        try {
            for (int batch = fence.clean(); batch > 0; batch = fence.clean()) {
                deleted += batch;
            }
        } catch (Exception e) {
            throw new AssertionError(e);
        }
        return deleted;
    }
}
