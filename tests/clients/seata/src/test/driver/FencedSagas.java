package driver;

import io.holdfast.example.saga.Accounts;
import io.holdfast.example.saga.SagaFence;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.apache.seata.tm.api.transaction.Propagation;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/** Scenarios for the fence of the Saga example. Most take the id of the Saga, the account and the amount. */
final class FencedSagas {

    static final DataSource DATABASE = Databases.pool("orders");
    private static final JdbcTemplate JDBC = new JdbcTemplate(DATABASE);
    private static final SagaFence FENCE = new SagaFence("wallet", DATABASE,
            new DataSourceTransactionManager(DATABASE));
    private static final String STEP = "Debit";
    private static final int CALLERS = 8;

    static final Accounts ACCOUNTS = new Accounts(JDBC, FENCE);

    private FencedSagas() {
    }

    static void createTable(ApplicationContext beans, String... none) {
        JDBC.execute(SagaFence.CREATE_TABLE);
    }

    static Object debit(ApplicationContext beans, String... arguments) {
        return ACCOUNTS.debit(arguments[0], STEP, arguments[1], Integer.parseInt(arguments[2]));
    }

    static boolean debitCard(String sagaId, String account, int amount) {
        return cards().debit(sagaId, "Card", account, amount);
    }

    static boolean refundCard(String sagaId, String account, int amount) {
        return cards().refund(sagaId, "Card", account, amount);
    }

    /** Like another service, it has a data source of its own. */
    private static Accounts cards() {
        DataSource cards = new DelegatingDataSource(DATABASE);
        return new Accounts(new JdbcTemplate(cards),
                new SagaFence("card", cards, new DataSourceTransactionManager(cards)));
    }

    static boolean debitAfter(Runnable preparation, String sagaId, String step, String account, int amount) {
        return FENCE.run(sagaId, step, account, () -> {
            preparation.run();
            return StepMistakes.work("debit", account, amount).getAsBoolean();
        });
    }

    static boolean refundAll(String sagaId, String step, int amount) {
        FENCE.compensate(sagaId, step, () -> JDBC.update("update account set balance = balance + ?", amount));
        return true;
    }

    static Object debitSuspended(ApplicationContext beans, String... arguments) throws Throwable {
        return Handoffs.propagate(Propagation.NOT_SUPPORTED, () -> debit(beans, arguments).toString());
    }

    static Object refund(ApplicationContext beans, String... arguments) {
        return ACCOUNTS.refund(arguments[0], STEP, arguments[1], Integer.parseInt(arguments[2]));
    }

    /** Also takes how many of the concurrent calls are refunds. Returns the distinct outcomes of the debits. */
    static Object race(ApplicationContext beans, String... arguments) throws Exception {
        int refunds = Integer.parseInt(arguments[3]);
        List<Callable<String>> calls = IntStream.range(0, CALLERS).<Callable<String>>mapToObj(caller -> () -> {
            if (caller >= CALLERS - refunds) {
                refund(beans, arguments);
                return "";
            }
            try {
                return debit(beans, arguments).toString();
            } catch (IllegalStateException e) {
                return e.getMessage().replaceAll(".* is ", "");
            }
        }).toList();
        ExecutorService threads = Executors.newFixedThreadPool(CALLERS);
        try {
            Set<String> outcomes = new TreeSet<>();
            for (Future<String> outcome : threads.invokeAll(calls)) {
                outcomes.add(outcome.get());
            }
            return String.join(" ", outcomes).strip();
        } finally {
            threads.shutdown();
        }
    }

    /** Also takes the result of the work, and its statements. */
    static Object run(ApplicationContext beans, String... arguments) {
        return FENCE.run(arguments[0], STEP, arguments[1] + " " + arguments[2], () -> {
            List.of(arguments).subList(4, arguments.length).forEach(JDBC::execute);
            return Boolean.parseBoolean(arguments[3]);
        });
    }

    /** A debit with the named mistake. */
    static boolean debitWrongly(String mistake, String sagaId, String step, String account, int amount) {
        BooleanSupplier work = StepMistakes.work(mistake, account, amount);
        return switch (mistake) {
            case "noFence" -> work.getAsBoolean();
            case "ignoredDecline" -> !FENCE.run(sagaId, step, account, work);
            case "firstDeclined" ->
                FENCE.run(sagaId, "Limit", account, () -> false) || FENCE.run(sagaId, step, account, work);
            case "noCall" -> true;
            case "passedValue" -> {
                int[] taken = {0};
                yield FENCE.run(sagaId, step, account, () -> {
                    taken[0] = amount;
                    return work.getAsBoolean();
                }) && taken[0] > 0;
            }
            case "laterTask" ->
                FENCE.run(sagaId, step, account, work) && CompletableFuture.supplyAsync(work::getAsBoolean).join();
            case "caughtException" -> CompletableFuture.completedFuture(work)
                    .thenApply(failing -> FENCE.run(sagaId, step, account, failing)).exceptionally(failure -> true)
                    .join();
            case "renamedStep" -> FENCE.run(sagaId, "debit-1", account, work);
            case "otherStep" -> !FENCE.run(sagaId, "debit-1", account, work);
            default -> FENCE.run(sagaId, step, account, work) && FENCE.run(sagaId, step, account, work);
        };
    }

    /** Also takes a mistake of the work. Like a called service, it has no xid. */
    static Object runWrongly(ApplicationContext beans, String... arguments) {
        return FENCE.run(arguments[0], STEP, "",
                StepMistakes.work(arguments[3], arguments[1], Integer.parseInt(arguments[2])));
    }

    static void compensateWrongly(ApplicationContext beans, String... arguments) {
        FENCE.compensate(arguments[0], STEP,
                StepMistakes.work(arguments[3], arguments[1], -Integer.parseInt(arguments[2]))::getAsBoolean);
    }

    static Object debitInLocalTransaction(ApplicationContext beans, String... arguments) {
        return new TransactionTemplate(new DataSourceTransactionManager(DATABASE))
                .execute(status -> debit(beans, arguments));
    }

    static void refundInAnotherService(ApplicationContext beans, String... arguments) {
        new Accounts(JDBC, new SagaFence("ledger", DATABASE, new DataSourceTransactionManager(DATABASE)))
                .refund(arguments[0], STEP, arguments[1], Integer.parseInt(arguments[2]));
    }

    static Object debitWithAnotherManager(ApplicationContext beans, String... arguments) {
        return new Accounts(JDBC,
                new SagaFence("wallet", DATABASE, new DataSourceTransactionManager(Databases.pool("billing"))))
                .debit(arguments[0], STEP, arguments[1], Integer.parseInt(arguments[2]));
    }
}
