package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testkit.component.MariaDbServer;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** MariaDB continues a transaction after the timeout of a statement. */
@Tag("extended")
class BranchTimeoutIT {

    private static final int IN_OPERATION = 1;
    private static final String SLOW_WRITE = "update account set held = 1 + (select count(*) from (select sleep(?)) pause)";

    static class Slow extends Banks.Till {

        Slow(DataSource db) {
            super(db);
        }

        @Override
        @Transactional(timeout = 1)
        public void pay(int amount) {
            if (amount == IN_OPERATION) {
                writeIfPossible();
                return;
            }
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

                @Override
                public void afterCommit() {
                    writeIfPossible();
                }
            });
        }

        private void writeIfPossible() {
            try {
                new JdbcTemplate(db).batchUpdate(SLOW_WRITE, List.of(new Object[]{1.2}, new Object[]{0.0}));
            } catch (DataAccessException ignored) {
                // Existing code treats this write as optional.
            }
        }
    }

    @Test
    void itFailsAnOperationThatCatchesItAndSparesItsListeners() throws Exception {
        MariaDbServer.require();
        try (MariaDbServer server = MariaDbServer.start()) {
            new JdbcTemplate(new DriverManagerDataSource(server.url("mysql"))).execute("create database bank");
            DataSource database = new DriverManagerDataSource(server.url("bank"));
            JdbcTemplate jdbc = new JdbcTemplate(database);
            jdbc.execute("create table account as select 0 as held");
            Banks.on(database, Slow.class).withPropertyValues("holdfast.fence.create=always").run(context -> {
                assertThat(Banks.deliverPayment(context, IN_OPERATION)).asString().contains("has aborted a statement");

                assertThat(Banks.deliverPayment(context, 2)).asString().startsWith("Done");
                assertThat(jdbc.queryForList("select held from account", Integer.class)).containsExactly(2);
            });
        }
    }
}
