package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.Branch;
import io.holdfast.api.Try;
import io.holdfast.client.Holdfast;
import io.holdfast.testkit.component.MariaDbServer;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

class NonTransactionalTablesIT {

    @Test
    void aTableThatNoRollbackRevertsIsRefused() throws Exception {
        MariaDbServer.require();
        try (MariaDbServer server = MariaDbServer.start()) {
            new JdbcTemplate(new DriverManagerDataSource(server.url("mysql"))).execute("create database bank");
            DataSource database = new DriverManagerDataSource(server.url("bank"));
            JdbcTemplate db = new JdbcTemplate(database);
            db.execute("create table account (free int, held int, spent int) engine = MyISAM");
            var application = Banks.on(database, Banks.Bank.class).withPropertyValues("holdfast.fence.create=always");

            application.run(context -> assertThat(context).getFailure()
                    .hasStackTraceContaining("[holdfast P15] The tables [account]"));
            application.withPropertyValues("holdfast.checks=P15").run(context -> assertThat(context).hasNotFailed());
            db.execute("alter table account engine = InnoDB");
            application.run(context -> assertThat(context).hasNotFailed());
        }
    }

    @Branch("ledger")
    interface Ledger {
        @Try(xa = true)
        void book(int amount);
    }

    record Bookings(DataSource db) implements Ledger {
        @Override
        public void book(int amount) {
            new JdbcTemplate(db).update("insert into ledger values (?)", amount);
        }
    }

    @Test
    void soIsAPartitionedTableUnderXa() throws Exception {
        MariaDbServer.require();
        try (MariaDbServer server = MariaDbServer.start()) {
            new JdbcTemplate(new DriverManagerDataSource(server.url("mysql"))).execute("create database bank");
            DataSource database = new DriverManagerDataSource(server.url("bank"));
            new JdbcTemplate(database)
                    .execute(
                            "create table ledger (cents int) with system versioning partition by hash (cents) partitions 2");
            var application = Banks.on(database, Banks.Bank.class).withPropertyValues("holdfast.fence.create=always");

            application.run(context -> assertThat(context).hasNotFailed());
            application.withBean(Bookings.class).run(context -> assertThat(context).getFailure()
                    .hasStackTraceContaining("[holdfast P19] The tables [ledger]"));
            application.withBean(Bookings.class).withPropertyValues("holdfast.checks=P19")
                    .run(context -> assertThat(context).hasNotFailed());

            JdbcTemplate db = new JdbcTemplate(database);
            db.execute("alter table ledger remove partitioning");
            application.withBean(Bookings.class).run(context -> {
                db.execute("alter table ledger partition by hash (cents) partitions 2");
                assertThatThrownBy(context.getBean(Holdfast.class).tcc().and(context.getBean(Ledger.class)::book, 1)
                        .run()::get).hasStackTraceContaining("[holdfast P19]");
            });
        }
    }
}
