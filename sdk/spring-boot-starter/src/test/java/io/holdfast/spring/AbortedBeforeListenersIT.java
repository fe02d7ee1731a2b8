package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.Messages;
import io.zonky.test.db.postgres.embedded.EmbeddedPostgres;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.event.TransactionalApplicationListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** PostgreSQL answers the commit of an aborted transaction with a rollback, which its driver does not report. */
class AbortedBeforeListenersIT {

    @Test
    void noListenerTakesItForACommit() throws Exception {
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start()) {
            DataSource database = postgres.getPostgresDatabase();
            Banks.on(database, Banks.Till.class).withPropertyValues("holdfast.fence.create=always").run(context -> {
                List<Object> events = new ArrayList<>();
                context.getSourceApplicationContext()
                        .addApplicationListener(TransactionalApplicationListener.forPayload(events::add));
                TransactionTemplate transaction = context.getBean(TransactionTemplate.class);
                transaction.executeWithoutResult(status -> context.publishEvent("paid"));
                assertThatThrownBy(() -> transaction.executeWithoutResult(status -> {
                    assertThatThrownBy(() -> new JdbcTemplate(database).execute("select 1 / 0"))
                            .isInstanceOf(DataAccessException.class);
                    context.publishEvent("rolled back");
                })).hasMessageContaining("cannot commit");
                assertThat(events).containsExactly("paid");

                Messages messages = context.getBean(Messages.class);
                assertThatThrownBy(() -> transaction.executeWithoutResult(status -> {
                    messages.then(context.getBean(Banks.Payment.class)::pay, 30).send();
                    TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void beforeCommit(boolean isReadOnly) {
                            assertThatThrownBy(() -> new JdbcTemplate(database).execute("select 1 / 0"))
                                    .isInstanceOf(DataAccessException.class);
                        }
                    });
                })).hasMessageContaining("has rolled back message");
            });
        }
    }
}
