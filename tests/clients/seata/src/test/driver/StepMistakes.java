package driver;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Param;
import org.apache.ibatis.annotations.Update;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.ExecutorType;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.mybatis.spring.SqlSessionTemplate;
import org.mybatis.spring.transaction.SpringManagedTransactionFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Debits for the work of the Saga fence, each with a mistake. */
final class StepMistakes {

    public interface Debits {
        @Update("update account set balance = balance - #{amount} where id = #{id} and balance >= #{amount}")
        void debit(@Param("id") String id, @Param("amount") int amount);
    }

    private static final DataSource DATABASE = FencedSagas.DATABASE;
    private static final JdbcTemplate JDBC = new JdbcTemplate(DATABASE);
    private static final boolean IS_POSTGRES = System.getProperty("driver.url").contains("postgresql");
    private static final String DEBIT = "update account set balance = balance - ? where id = ?";

    private StepMistakes() {
    }

    static BooleanSupplier work(String mistake, String account, int amount) {
        BooleanSupplier debit = () -> JDBC.update(DEBIT, amount, account) == 1;
        Runnable read = () -> JDBC.queryForObject("select balance from account where id = ?", Integer.class, account);
        return switch (mistake) {
            case "debit" -> debit;
            case "twoDatabases" -> then(debit,
                    () -> new JdbcTemplate(Databases.pool("billing")).update(DEBIT, amount, account));
            case "ignoredCount" -> then(debit, () -> JDBC.update(DEBIT, -amount, "closed"));
            case "task" -> () -> CompletableFuture.supplyAsync(debit::getAsBoolean).join();
            case "ignoredTask" -> then(debit,
                    () -> CompletableFuture.runAsync(debit::getAsBoolean).exceptionally(failure -> null).join());
            case "myIsam" -> () -> JDBC.update("insert into legacy_debit values (?)", amount) == 1;
            case "caughtFailure" -> then(debit,
                    caught(() -> JDBC.update("update account set balance = null where id = ?", account)));
            case "serializable" -> () -> {
                TransactionTemplate service = service();
                service.setIsolationLevel(TransactionTemplate.ISOLATION_SERIALIZABLE);
                return service.execute(status -> debit.getAsBoolean());
            };
            case "plainRead" -> then(debit, read);
            case "caughtRefusal" -> then(debit, caught(read));
            case "search" -> () -> JDBC.queryForList("select id from account where balance < 0 for update").isEmpty()
                    && JDBC.update("insert into account (id, balance) values (?, 0)", "new " + account) == 1;
            case "timeout" -> () -> {
                TransactionTemplate service = service();
                service.setTimeout(1);
                return service.execute(status -> then(debit, StepMistakes::outlastTimeout).getAsBoolean());
            };
            case "listener" -> then(debit,
                    () -> TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    }));
            case "commit" -> then(debit, () -> JDBC.execute("commit"));
            case "savepoint" -> () -> {
                JDBC.execute("savepoint attempt");
                return then(debit, () -> JDBC.execute("rollback to savepoint attempt")).getAsBoolean();
            };
            case "batch" -> then(debit, () -> batch().debit(account, 1_000));
            case "function" -> () -> {
                JDBC.update(skipping("insert into account (id, balance) values (?, 0)"), account);
                return JDBC.queryForObject("select post_debit(?, ?)", Integer.class, account, amount) == 1;
            };
            case "keptDuplicate" -> then(debit, () -> JDBC.update("insert into account (id, balance) values (?, 0) "
                    + (IS_POSTGRES
                            ? "on conflict (id) do update set id = account.id"
                            : "on duplicate key update id = id"),
                    account));
            case "payout" -> then(debit, StepMistakes::pay);
            case "noWrite" -> () -> true;
            case "ignoredDecline" -> () -> false;
            case "caughtException", "failure" -> () -> {
                throw new ArithmeticException("insufficient funds");
            };
            case "firstDeclined", "secondCall", "noFence", "otherStep", "renamedStep", "noCall", "laterTask",
                    "passedValue" ->
                debit;
            default -> throw new IllegalArgumentException(mistake);
        };
    }

    private static String skipping(String insertion) {
        return IS_POSTGRES ? insertion + " on conflict do nothing" : insertion.replace("insert", "insert ignore");
    }

    private static BooleanSupplier then(BooleanSupplier debit, Runnable next) {
        return () -> {
            boolean isDebited = debit.getAsBoolean();
            next.run();
            return isDebited;
        };
    }

    private static Runnable caught(Runnable work) {
        return () -> {
            try {
                work.run();
            } catch (RuntimeException e) {
                System.err.println(e);
            }
        };
    }

    private static TransactionTemplate service() {
        return new TransactionTemplate(new DataSourceTransactionManager(DATABASE));
    }

    private static void outlastTimeout() {
        try {
            Thread.sleep(1_100);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Debits batch() {
        Configuration configuration = new Configuration(
                new Environment("orders", new SpringManagedTransactionFactory(), DATABASE));
        configuration.addMapper(Debits.class);
        return new SqlSessionTemplate(new SqlSessionFactoryBuilder().build(configuration), ExecutorType.BATCH)
                .getMapper(Debits.class);
    }

    /** Posts to a socket of its own, which never responds. */
    private static boolean pay() {
        try (ServerSocket provider = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            HttpURLConnection call = (HttpURLConnection) URI.create("http://127.0.0.1:" + provider.getLocalPort())
                    .toURL()
                    .openConnection();
            call.setRequestMethod("POST");
            call.setReadTimeout(1_000);
            return call.getResponseCode() == HttpURLConnection.HTTP_OK;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
