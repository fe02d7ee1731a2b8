package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Holdfast;
import io.holdfast.client.Outcome;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** A {@code beforeCompletion} callback runs after all others, and Spring only logs its exceptions. */
class LateCallbacksTest {

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theTransactionIsVerifiedAfterIt(boolean losesTransaction) {
        DataSource database = Databases.fresh();
        JdbcTemplate db = new JdbcTemplate(database);
        List<String> committed = new CopyOnWriteArrayList<>();
        Applications.with(HoldfastAutoConfiguration.class)
                .withPropertyValues("holdfast.server=embedded", "holdfast.wait=30s")
                .withBean(DataSource.class, () -> database)
                .withBean(PlatformTransactionManager.class, () -> new DataSourceTransactionManager(database))
                .withBean(Warehouse.class, () -> new Warehouse(database) {
                    @Override
                    public void reserve(String item) {
                        super.reserve(item);
                        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                            @Override
                            public void beforeCompletion() {
                                // PostgreSQL does the same after a failed statement.
                                db.execute(losesTransaction ? "rollback" : "select 1");
                            }

                            @Override
                            public void afterCommit() {
                                committed.add(item);
                            }
                        });
                    }
                }).run(context -> {
                    Outcome<Void> outcome = context.getBean(Holdfast.class).tcc()
                            .and(context.getBean(Stock.class)::reserve, "tea").run();
                    assertThat(outcome instanceof Outcome.Cancelled).isEqualTo(losesTransaction);
                    assertThat(committed).hasSize(losesTransaction ? 0 : 1);
                    assertThat(db.queryForObject("select free || ' ' || held from stock", String.class))
                            .isEqualTo(losesTransaction ? "5 0" : "4 0");
                });
    }
}
