package io.holdfast.tests.golang;

import io.holdfast.testkit.component.MariaDbServer;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.io.IOException;
import java.net.URI;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A PostgreSQL and a MariaDB server, with the addresses of their databases for Java and for Go. */
final class Databases implements AutoCloseable {
    private final EmbeddedPostgres postgres;
    private final MariaDbServer mariaDb;

    /** @param address as Go's driver takes it */
    record Database(String jdbcUrl, String address) {
        JdbcTemplate sql() {
            return new JdbcTemplate(new DriverManagerDataSource(jdbcUrl));
        }
    }

    Databases() throws IOException, InterruptedException {
        MariaDbServer.require();
        mariaDb = MariaDbServer.start();
        postgres = EmbeddedPostgres.start();
    }

    Database inPostgres(String name) {
        new JdbcTemplate(postgres.getPostgresDatabase()).execute("create database " + name);
        return new Database(postgres.getJdbcUrl("postgres", name),
                "postgres://postgres@127.0.0.1:" + postgres.getPort() + "/" + name);
    }

    Database inMariaDb(String name) {
        String url = mariaDb.url(name);
        Database database = new Database(url,
                "root@tcp(127.0.0.1:" + URI.create(url.substring("jdbc:".length())).getPort() + ")/" + name);
        // The first connection creates it.
        database.sql().execute("select 1");
        return database;
    }

    @Override
    public void close() throws IOException {
        mariaDb.close();
        postgres.close();
    }
}
