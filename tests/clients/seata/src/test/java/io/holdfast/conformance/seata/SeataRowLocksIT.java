package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The writes that AT row locks refuse and admit. */
@Tag("nightly")
@ParameterizedClass
@MethodSource(Dialect.SELECTED)
class SeataRowLocksIT {

    private final Dialect dialect;
    private final Deployment deployment;
    private final Application shop;
    private final Database orders;
    private final Account account;

    SeataRowLocksIT(Dialect dialect) throws Exception {
        this.dialect = dialect;
        deployment = Deployment.on(dialect);
        shop = deployment.shop();
        orders = deployment.orders;
        account = orders.newAccount();
    }

    private void assertRefused(Step write) {
        assertThatThrownBy(() -> shop.transactional(write)).hasMessageContaining("Lock");
    }

    // Scenarios 13 and 17
    @Test
    void rowIsLockedUntilTheCommit() throws Exception {
        String xid = shop.begin(account.add(1));

        assertRefused(account.add(10));
        shop.join(xid, account.add(2));
        shop.commit(xid);
        shop.transactional(account.add(20));

        assertThat(account.balance()).isEqualTo(123);
    }

    // Scenario 14
    @Test
    void compositeKeyLocksOneRow() throws Exception {
        assumeTrue(dialect.hasInnoDb() || ClientVersion.SELECTED.isAtLeast("1.5"),
                "older clients support composite keys only on MySQL");
        String hall = Database.newId();
        orders.execute("insert into seat values ('" + hall + "', 1, 10), ('" + hall + "', 2, 10)");
        String raise = "update seat set price = price + 1 where hall = '" + hall + "' and place = ";
        String xid = shop.begin(Step.at(orders, raise + 1));

        assertRefused(Step.at(orders, raise + 1));
        shop.transactional(Step.at(orders, raise + 2));
        shop.rollback(xid);

        assertThat(orders.column("select price from seat where hall = '" + hall + "' order by place"))
                .containsExactly("10", "11");
    }

    // Scenario 15; weakness 2
    @Test
    void separatorsInKeysLeaveNoRowUnlocked() throws Exception {
        String prefix = Database.newId();
        List<Account> accounts = List.of(orders.newAccount(prefix + "1:a"), orders.newAccount(prefix + "2;b"),
                orders.newAccount(prefix + "3:c;d"), orders.newAccount(prefix + "4x"));
        String xid = shop
                .begin(Step.at(orders, "update account set balance = 0 where id like '" + prefix + "%'"));

        accounts.forEach(each -> assertRefused(each.add(1)));

        assertThat(shop.rollback(xid)).isEqualTo("Rollbacked");
        for (Account each : accounts) {
            assertThat(each.balance()).isEqualTo(100);
        }
    }

    // Scenario 16
    @Test
    void lockedReadSeesOnlyCommittedData() throws Exception {
        String xid = shop.begin(account.add(5));

        assertThatThrownBy(() -> shop.lockedBalance(account)).hasMessageContaining("Lock");
        shop.commit(xid);

        assertThat(shop.lockedBalance(account)).isEqualTo(105);
    }

    // Scenario 17
    @Test
    void lockAdmitsOtherKeysTablesAndDatabasesAndEndsWithTheRollback() throws Exception {
        Account otherKey = orders.newAccount();
        Account otherDatabase = deployment.billing.newAccount(account.id());
        String xid = shop.begin(account.add(1));

        shop.transactional(otherKey.add(2), otherDatabase.add(3),
                Step.at(orders, "insert into voucher (id, balance) values ('" + account.id() + "', 4)"));
        shop.rollback(xid);
        shop.transactional(account.add(10));

        assertThat(List.of(account.balance(), otherKey.balance(), otherDatabase.balance())).containsExactly(110, 102,
                103);
        assertThat(orders.column("select balance from voucher where id = '" + account.id() + "'")).containsExactly("4");
    }

    @Test
    void tableQualifiedWithTheDefaultSchemaSharesItsLocks() throws Exception {
        Account other = orders.newAccount();
        String qualified = (dialect.hasInnoDb() ? orders.name() : "public") + ".account";
        String xid = shop.begin(account.add(1), Step.at(orders, other.update(1).replace("account", qualified)));

        assertRefused(Step.at(orders, account.update(10).replace("account", qualified)));
        assertRefused(other.add(10));

        assertThat(shop.rollback(xid)).isEqualTo("Rollbacked");
        assertThat(List.of(account.balance(), other.balance())).containsOnly(100);
    }

    // Weakness 9
    @Test
    void aliasesOfADatabaseShareTheirLocks() throws Exception {
        String url = dialect.driverUrl();
        String alias = url.replace("127.0.0.1", "localhost");
        String names = (url + " " + alias).replace("DATABASE", orders.name()).replaceAll("\\?\\S*", "");
        try (Server server = Server.launch("seata.resourceAliases: ['" + names + "']");
                Application first = new Application(ClientVersion.SELECTED, "first", dialect, List.of(server),
                        "driver.mode=at");
                Application second = new Application(ClientVersion.SELECTED, "second", dialect, List.of(server),
                        "driver.mode=at", "driver.url=" + alias)) {
            String xid = first.begin(account.add(1));

            assertThatThrownBy(() -> second.transactional(account.add(10))).hasMessageContaining("Lock");

            first.rollback(xid);
            second.transactional(account.add(20));
        }
        assertThat(account.balance()).isEqualTo(120);
    }

    // Scenario 19; weakness 7
    @Test
    void fiftyWritersOnOneRowAllSucceed() throws Exception {
        Callable<String> writer = () -> {
            shop.transactional(account.add(1));
            return shop.transactional(account.add(1));
        };
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Future<String> each : threads.invokeAll(Collections.nCopies(50, writer))) {
                each.get();
            }
        }

        assertThat(account.balance()).isEqualTo(200);
    }

    // A waiter holds the database lock that the rollback needs.
    @Test
    void rollbacksAmongWaitingWritersKeepTheSum() throws Exception {
        AtomicInteger committed = new AtomicInteger();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 12; i++) {
                Step write = Step.of("atTransaction", orders, account.update(1));
                Step[] steps = i % 3 == 0 ? new Step[]{write, Step.THROW} : new Step[]{write};
                threads.execute(() -> {
                    if (catchThrowable(() -> shop.transactional(steps)) == null) {
                        committed.incrementAndGet();
                    }
                });
            }
        }

        eventually(() -> assertThat(shop.lockedBalance(account)).isEqualTo(100 + committed.get()));
    }

    @Test
    void autoCommitWriteSucceedsByItsRetryAfterTheHolderRollsBack() throws Exception {
        waitBehindARollback(account.add(10)).join();

        assertThat(account.balance()).isEqualTo(110);
    }

    // The client releases the database lock of a refused locking read, so the holder can roll back.
    @Test
    void localTransactionWithALockingReadSucceedsByItsRetryAfterTheHolderRollsBack() throws Exception {
        String holder = shop.begin(account.add(1));
        double queries = deployment.server.answeredLockQueries();
        CompletableFuture<String> waiter = CompletableFuture.supplyAsync(() -> shop
                .transactional(Step.of("atTransaction", orders, account.select() + " for update", account.update(10))));
        eventually(() -> assertThat(deployment.server.answeredLockQueries()).isGreaterThan(queries));

        shop.rollback(holder);

        waiter.join();
        assertThat(account.balance()).isEqualTo(110);
    }

    // A write keeps its database lock, which the holder needs, until its local transaction ends.
    @Test
    void localTransactionThatBlocksARollbackFailsAndCanBeRepeated() throws Exception {
        Step write = Step.of("atTransaction", orders, account.update(10));

        assertThatThrownBy(waitBehindARollback(write)::join).hasMessageContaining("Lock");

        shop.transactional(write);
        assertThat(account.balance()).isEqualTo(110);
    }

    @Test
    void batchThatMeetsAConflictFailsInsteadOfBeingRepeatedEmpty() throws Exception {
        Account other = orders.newAccount();
        Step batch = Step.of("atBatch", orders, "update account set balance = balance + 10 where id = ?", account.id(),
                other.id());

        assertThatThrownBy(waitBehindARollback(batch)::join).hasMessageContaining("Lock");

        shop.transactional(batch);
        assertThat(List.of(account.balance(), other.balance())).containsOnly(110);
    }

    /** Runs a step in a transaction of its own, and rolls back the holder of the account while that step waits. */
    private CompletableFuture<String> waitBehindARollback(Step step) {
        String holder = shop.begin(account.add(1));
        CompletableFuture<String> waiter = CompletableFuture.supplyAsync(() -> shop.transactional(step));
        eventually(() -> assertThat(deployment.server.waitingLockRequests()).isPositive());
        shop.rollback(holder);
        eventually(() -> assertThat(shop.status(holder)).isEqualTo("Rollbacked"));
        return waiter;
    }

    @Test
    void transactionCommitsItsOtherWritesAfterACaughtLockConflict() throws Exception {
        Account other = orders.newAccount();
        String holder = shop.begin(account.add(1));
        String xid = shop.begin(other.add(5));
        assertThatThrownBy(() -> shop.join(xid, Step.of("atTransaction", orders, account.update(10))))
                .hasMessageContaining("Lock");

        assertThat(List.of(shop.commit(holder), shop.commit(xid))).containsOnly("Committed");

        assertThat(List.of(account.balance(), other.balance())).containsExactly(101, 105);
    }

    // Scenario 21
    @Test
    void locksSurviveAServerKill() throws Exception {
        String xid = shop.begin(account.add(1));

        deployment.killAndRestartServer();

        assertRefused(account.add(10));
        assertThat(shop.rollback(xid)).isEqualTo("Rollbacked");
        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void binaryKeyIsLocked() throws Exception {
        assumeTrue(dialect.hasInnoDb(), "the statements are those of MariaDB");
        assumeTrue(ClientVersion.SELECTED.isAtLeast("2.6"), "older clients send the identity hash of the key");
        orders.execute("create table wallet (id binary(2) primary key, owner int, balance int)");
        orders.execute("insert into wallet values (x'01fe', 1, 100)");
        Step deposit = Step.at(orders, "update wallet set balance = balance + 1 where owner = 1");
        String xid = shop.begin(deposit);

        assertRefused(deposit);
        shop.commit(xid);
        assertThat(orders.column("select balance from wallet")).containsExactly("101");
    }
}
