package io.holdfast.spring;

import static io.holdfast.client.Workflow.step;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Operation;
import io.holdfast.client.BranchMethod;
import io.holdfast.client.Client;
import io.holdfast.client.link.BranchRequest;
import java.time.Duration;
import java.util.Objects;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSessionFactory;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mybatis.spring.SqlSessionTemplate;
import org.mybatis.spring.transaction.SpringManagedTransactionFactory;

/** A step must not change what its workflow reads with MyBatis and uses between steps. */
class QueriesBetweenStepsTest {

    private static final int BY_NUMBER = 3;
    private static final int IN_A_LATER_STEP = 4;

    static class Account {
        public int free;
        public int held;
        public int spent;
    }

    static class Funds {
        public int free;
    }

    interface Accounts {
        @Select("select free from account")
        Funds funds();

        @Select("select * from account")
        Account find();

        @Select("select held from account")
        int held();
    }

    static class Checkout extends Banks.Till {
        private final Accounts accounts;

        Checkout(DataSource db, Accounts accounts) {
            super(db);
            this.accounts = accounts;
        }

        @Override
        public void pay(int amount) {
            if (amount == IN_A_LATER_STEP) {
                Funds funds = accounts.funds();
                step("empty", () -> Banks.move(db, "free", "held", funds.free));
                step("credit", () -> Banks.move(db, "held", "spent", funds.free));
                return;
            }
            int held = amount == BY_NUMBER ? accounts.held() : accounts.find().held;
            step("first", () -> Banks.move(db, "free", amount == 1 ? "spent" : "held", amount));
            if (held == 0) {
                step("second", () -> Banks.move(db, "free", "spent", 10));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"1, Done, 89/0/11", "2, P17] the property held, 100/0/0", BY_NUMBER + ", P17] the result, 100/0/0",
            IN_A_LATER_STEP + ", P17] the property free, 100/0/0"})
    void onlyTheUsedValuesCount(int amount, String response, String account) {
        DataSource database = Banks.database();
        Configuration configuration = new Configuration(
                new Environment("test", new SpringManagedTransactionFactory(), database));
        configuration.addMapper(Accounts.class);
        SqlSessionFactory sessions = new SqlSessionFactoryBuilder().build(configuration);
        new MyBatisPlugins().postProcessAfterInitialization(sessions, "sessions");
        Accounts accounts = new SqlSessionTemplate(sessions).getMapper(Accounts.class);
        Banks.on(database).withPropertyValues("holdfast.branches.payment.fence=steps")
                .withBean(Checkout.class, () -> new Checkout(database, accounts)).run(context -> {
                    assertThat(Objects.requireNonNull(context.getBean(Client.class).participant("payment"))
                            .call(new BranchRequest("order", "payment.1", Operation.ACTION, "branch:payment",
                                    BranchMethod.payload(amount), Duration.ofSeconds(20))))
                            .asString().contains(response);
                    assertThat(Banks.account(context)).isEqualTo(account);
                });
    }
}
