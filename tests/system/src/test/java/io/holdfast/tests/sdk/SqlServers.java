package io.holdfast.tests.sdk;

import io.holdfast.fence.Dialect;
import io.holdfast.testkit.component.MariaDbServer;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;

/** A PostgreSQL and a MariaDB server, which start when they are first needed. */
final class SqlServers implements AutoCloseable {

    private @Nullable EmbeddedPostgres postgres;
    private @Nullable MariaDbServer mariaDb;

    /** Returns the URL of a new database. */
    String create(Dialect dialect, String name) throws Exception {
        if (dialect == Dialect.MARIADB) {
            if (mariaDb == null) {
                MariaDbServer.require();
                mariaDb = MariaDbServer.start();
            }
            return mariaDb.url(name);
        }
        if (postgres == null) {
            postgres = EmbeddedPostgres.builder().setServerConfig("max_prepared_transactions", "100").start();
        }
        new JdbcTemplate(postgres.getPostgresDatabase()).execute("create database " + name);
        return postgres.getJdbcUrl("postgres", name);
    }

    @Override
    public void close() throws IOException {
        if (mariaDb != null) {
            mariaDb.close();
        }
        if (postgres != null) {
            postgres.close();
        }
    }
}
