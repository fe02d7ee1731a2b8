package io.holdfast.spring;

import static io.holdfast.client.Workflow.step;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.OngoingException;
import io.holdfast.api.Operation;
import io.holdfast.client.internal.link.Answer;
import java.util.Map;
import java.util.Objects;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.jdbc.core.BeanPropertyRowMapper;
import org.springframework.jdbc.core.DataClassRowMapper;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.ResultSetExtractor;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import org.springframework.jdbc.core.simple.JdbcClient;

/** A step must not change what its workflow reads with a JDBC template and uses between steps. */
class TemplatesBetweenStepsTest {

    enum Read {
        SCALAR, NAMED, CLIENT, ROW, UNCHANGED_COLUMN, EXTRACTOR
    }

    record Account(int free, int held) {}

    record Purse(int spent, int held) {}

    static class Checkout extends Banks.Till {
        private final JdbcTemplate jdbc;
        private boolean hasWaited;

        Checkout(DataSource db, JdbcTemplate jdbc) {
            super(db);
            this.jdbc = jdbc;
        }

        @Override
        public void pay(int read) {
            boolean isFirst = value(Read.values()[read - 1]) == 0;
            step("pay", () -> Banks.move(db, "free", "spent", 30));
            step("wait", () -> {
                if (!hasWaited) {
                    hasWaited = true;
                    throw new OngoingException();
                }
            });
            if (isFirst) {
                step("bonus", () -> Banks.move(db, "spent", "free", 1));
            }
        }

        private int value(Read read) {
            String spent = "select spent from account";
            return Objects.requireNonNull(switch (read) {
                case SCALAR -> jdbc.queryForObject(spent, Integer.class);
                case NAMED -> new NamedParameterJdbcTemplate(jdbc).queryForObject(spent + " where held = :held",
                        Map.of("held", 0), Integer.class);
                case CLIENT -> JdbcClient.create(jdbc).sql(spent).query(Integer.class).single();
                case ROW -> jdbc.query("select * from account", new DataClassRowMapper<>(Purse.class)).get(0).spent();
                case UNCHANGED_COLUMN ->
                    jdbc.query("select * from account", new DataClassRowMapper<>(Account.class)).get(0).held();
                case EXTRACTOR ->
                    jdbc.query(spent, (ResultSetExtractor<Integer>) rows -> rows.next() ? rows.getInt(1) : -1);
            });
        }
    }

    @ParameterizedTest
    @CsvSource({"SCALAR, P17] the result of \"select spent from account\", 100/0/0", "NAMED, P17] the result, 100/0/0",
            "CLIENT, P17] the result, 100/0/0", "ROW, P17] the property spent, 100/0/0",
            "EXTRACTOR, P17] the result, 70/0/30", "UNCHANGED_COLUMN, Done, 71/0/29"})
    void aReplayNeverTakesAnotherPath(Read read, String response, String account) {
        DataSource database = Banks.database();
        Banks.withWorkflow(database).withBean(JdbcTemplate.class, database).withBean(Checkout.class).run(context -> {
            Banks.deliverPayment(context, read.ordinal() + 1);

            assertThat(Banks.deliverPayment(context, read.ordinal() + 1)).asString().contains(response);
            assertThat(Banks.account(context)).isEqualTo(account);
        });
    }

    @Test
    void aCancelDoesNotCommitTheRefusedStep() {
        DataSource database = Banks.database();
        Banks.withWorkflow(database).withBean(JdbcTemplate.class, database).withBean(Guarded.class).run(context -> {
            assertThat(Banks.deliverPayment(context, 30)).asString().contains("P17]");

            assertThat(Banks.deliver(context, Operation.COMPENSATE, 30)).isInstanceOf(Answer.Done.class);
            assertThat(Banks.account(context)).isEqualTo(Banks.UNTOUCHED);
        });
    }

    static class Balance {
        private int free;

        public int getFree() {
            return free;
        }

        public void setFree(int free) {
            this.free = free;
        }
    }

    record WritesBack(JdbcTemplate jdbc) implements Banks.Payment {
        @Override
        public void pay(int amount) {
            Balance balance = jdbc.query("select free from account", new BeanPropertyRowMapper<>(Balance.class)).get(0);
            balance.setFree(balance.getFree() - amount);
            step("pay", () -> jdbc.update("update account set free = ?", balance.getFree()));
        }

        @Override
        public void refund(int amount) {
            // The test looks at the action only.
        }
    }

    @Test
    void aNumberThatTheWorkflowHasChangedInItsCopyCountsToo() {
        DataSource database = Banks.database();
        Banks.withWorkflow(database).withBean(JdbcTemplate.class, database).withBean(WritesBack.class).run(context -> {
            assertThat(Banks.deliverPayment(context, 30)).asString().contains("P17] the property free");
            assertThat(Banks.account(context)).isEqualTo(Banks.UNTOUCHED);
        });
    }

    record Guarded(DataSource db, JdbcTemplate jdbc) implements Banks.Payment {
        @Override
        public void pay(int amount) {
            if (jdbc.queryForList("select free from account where spent > 0").isEmpty()) {
                step("pay", () -> Banks.move(db, "free", "spent", amount),
                        () -> Banks.move(db, "spent", "free", amount));
            }
        }

        @Override
        public void refund(int amount) {
            // The undo has done it.
        }
    }
}
