package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The agent's checks of the sessions, batches and caches of Hibernate and MyBatis. */
@Tag("nightly")
@ParameterizedClass
@MethodSource("stacks")
class SeataAgentPersistenceIT {

    private static final String OVERWRITE = "Hibernate would overwrite that";
    private static final String STALE = "Hibernate would keep the old values";
    private static final List<String> LOCKS = List.of("lockNative", "lockJdbc", "lockMapper", "lockQuery", "lockFind",
            "lockEntity");
    private static final Map<Dialect, Application> SHOPS = new EnumMap<>(Dialect.class);

    private final Dialect dialect;
    private final Hibernate hibernate;
    private final Deployment deployment;
    private final Application shop;
    private final Account account;

    SeataAgentPersistenceIT(Dialect dialect, Hibernate hibernate) throws Exception {
        this.dialect = dialect;
        this.hibernate = hibernate;
        deployment = Deployment.on(dialect);
        shop = Objects.requireNonNull(SHOPS.get(dialect));
        account = deployment.orders.newAccount();
    }

    static Stream<Arguments> stacks() {
        return Dialect.selected()
                .flatMap(dialect -> Stream.of(Hibernate.values()).map(each -> Arguments.of(dialect, each)));
    }

    @BeforeParameterizedClassInvocation
    static void startShop(Dialect dialect, Hibernate hibernate) throws Exception {
        if (!SHOPS.containsKey(dialect)) {
            createTables(dialect, Deployment.on(dialect).orders);
        }
        SHOPS.put(dialect, start(dialect, hibernate, "at"));
    }

    @AfterParameterizedClassInvocation
    static void stopShop() {
        SHOPS.values().forEach(Application::close);
    }

    private static Application start(Dialect dialect, Hibernate hibernate, String mode) throws Exception {
        return Deployment.on(dialect).start("mappings-" + mode, Application.WITH_AGENT, hibernate.classPathOption(),
                "driver.mode=" + mode);
    }

    private static void createTables(Dialect dialect, Database orders) throws SQLException {
        orders.execute("create table tariff (id int primary key, price int)");
        orders.execute("insert into tariff values (1, 7)");
        orders.execute("create table account_tags (account_id varchar(64) primary key, tags varchar(64))");
        orders.execute("""
                create table pouch (holder varchar(64), slot int, version int default 0, balance int default 100,
                    rate decimal(6, 2), note varchar(64), opened date, closed date, account_id varchar(64),
                    parent_holder varchar(64), parent_slot int, points int, primary key (holder, slot))""");
        orders.execute("create table card (id varchar(80) primary key, holder_id varchar(80))");
        orders.execute("create table coupon (id bigint primary key, holder varchar(64))");
        orders.execute("create table coupon_keys (sequence_name varchar(64) primary key, next_val bigint)");
        if (dialect != Dialect.MYSQL) {
            orders.execute("create sequence voucher_keys start with 1000000");
        }
        orders.execute("create table key_counter (id int primary key, next_val bigint)");
        orders.execute("insert into key_counter values (1, 0)");
    }

    private void createPouches() throws SQLException {
        assumeTrue(dialect != Dialect.POSTGRESQL || ClientVersion.SELECTED.isAtLeast("1.6"),
                "older clients support composite keys only on MySQL");
        deployment.orders.execute("""
                insert into pouch (holder, slot, rate, note, opened, account_id, parent_holder, parent_slot)
                values ('%1$s', 1, null, null, null, null, null, null),
                    ('%1$s', 2, 1.5, 'text', '2020-02-03', '%1$s', '%1$s', 3)""".formatted(account.id()));
    }

    private Step changePouch(int slot, String assignments) {
        return Step.at(deployment.orders,
                "update pouch set " + assignments + " where holder = '" + account.id() + "' and slot = " + slot);
    }

    private List<String> pouchBalances() throws SQLException {
        return deployment.orders
                .column("select balance from pouch where holder = '" + account.id() + "' order by slot");
    }

    /** Another global transaction runs {@code undone} first, and rolls back at the step undo. */
    private String runLocal(String xid, String steps, Step... undone) {
        return shop.scenario(xid, "Entities.run", account.id(), steps, undone.length == 0 ? "" : shop.begin(undone));
    }

    private String commit(String steps, Step... undone) {
        String xid = shop.begin();
        String result = runLocal(xid, steps, undone);
        assertThat(shop.commit(xid)).isEqualTo("Committed");
        return result;
    }

    private void assertRefused(String reason, String steps, Step... undone) {
        String xid = shop.begin();
        assertThatThrownBy(() -> runLocal(xid, steps, undone), steps).hasMessageContaining(reason);
        assertThatThrownBy(() -> shop.commit(xid)).hasMessageContaining(reason);
    }

    private String run(String steps) {
        return shop.scenario("", "Mappings.run", account.id(), steps);
    }

    @Test
    void cachedReferenceDataAndFlushedBatchesCommit() throws Exception {
        assertThat(run("begin readCached findCached change commit")).contains("readCached=7", "findCached=7")
                .doesNotContain("failed");
        assertThat(run("begin queue queue flush commit queue flush")).doesNotContain("failed");
        assertThat(account.balance()).isEqualTo(104);
    }

    @Test
    void aBoundEntityManagerPreventsTheBegin() {
        assertThat(run("find begin")).contains("begin failed", "spring.jpa.open-in-view=false");
    }

    @Test
    void undoneValuesAreNotReadAgain() {
        for (String read : List.of("read", "find", "query")) {
            assertThat(run("begin change " + read + " rollback " + read)).contains(read + "=101")
                    .endsWith(read + "=100");
        }
    }

    @Test
    void aBatchDoesNotRunAfterTheDecision() throws Exception {
        assertThat(run("begin queue rollback flush flush")).contains("flush failed", "unflushed").endsWith("flush=0");
        assertThat(run("queueLocked flush")).contains("flush failed", "unflushed");
        assertThat(run("begin queue commit flush")).contains("commit failed", "flush failed");
        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void cachedDataIsNeitherWrittenNorLocked() throws Exception {
        for (String step : List.of("writeCached", "insertCached", "lockCached", "changeCached", "collection", "bulk",
                "native")) {
            assertThat(run("begin " + step + " commit")).contains(step + " failed", "second-level cache",
                    "commit failed");
        }
        assertThat(deployment.orders.column("select price from tariff")).containsExactly("7");
        assertThat(deployment.orders.column("select tags from account_tags")).isEmpty();
    }

    @Test
    void changeThatIsPendingAtASuspensionIsRefused() throws Exception {
        assertThat(run("begin changeAndSuspend rollback")).contains("Flush or discard them first");
        assertRefused("Flush or discard them first", "lockNative add suspend clear");
        commit("lockNative add clear suspend");
        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void sessionOfHibernatesTransactionManagerIsChecked() throws Exception {
        assumeTrue(hibernate != Hibernate.V6, "Spring has no such manager for this version");
        String manager = "org.springframework.orm." + (hibernate == Hibernate.V5 ? "hibernate5" : "jpa.hibernate")
                + ".HibernateTransactionManager";
        String xid = shop.begin();

        assertThatThrownBy(() -> shop.scenario(xid, "Entities.runWithManager", manager, account.id(), "add suspend"))
                .hasMessageContaining("Flush or discard them first");

        shop.rollback(xid);
        assertThat(account.balance()).isEqualTo(100);
    }

    /** Depending on its version, Hibernate reports the new entity as a pending change, or finds it only in a flush. */
    @Test
    void cascadeThatIsPendingAtASuspensionIsRolledBack() throws Exception {
        String xid = shop.begin();
        Throwable refusal = catchThrowable(() -> runLocal(xid, "attachCard countCardsOutside"));
        assertThat(refusal == null ? "" : refusal.getMessage()).matches("|.*Flush or discard them first.*");

        assertThat(shop.rollback(xid)).isEqualTo("Rollbacked");
        assertThat(deployment.orders.column("select id from card where id = '" + account.id() + "'")).isEmpty();
    }

    @Test
    void ownedRowsAreNotFetchedInABatch() throws Exception {
        String other = deployment.orders.newAccount().id();
        try (Application owner = deployment.start("owner", Application.WITH_AGENT, hibernate.classPathOption(),
                "driver.mode=at", "holdfast.agent.unlockedTables=account",
                "holdfast.agent.ownedTables=pouch:account")) {
            String batched = owner.begin();
            assertThatThrownBy(() -> owner.scenario(batched, "Entities.fetchPouches", account.id(), other, "16"))
                    .hasMessageContaining("Turn off batch and subselect fetching");
            owner.rollback(batched);

            String single = owner.begin();
            assertThat(owner.scenario(single, "Entities.fetchPouches", account.id(), other, "1")).isEqualTo("0");
            assertThat(owner.commit(single)).isEqualTo("Committed");
        }
    }

    @Test
    void batchThatIsPendingAtASuspensionIsRefused() throws Exception {
        assertRefused("a JDBC batch is pending", "batchAcrossSuspension");

        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void lockConflictIsNotTakenForAMissingRow() throws Exception {
        String holder = shop.begin(account.add(1));
        String xid = shop.begin();

        assertThatThrownBy(() -> runLocal(xid, "findLockedOrNull")).hasMessageContaining("findLockedOrNull failed");

        shop.rollback(xid);
        shop.rollback(holder);
    }

    @Test
    void lockOfAnEntityWithUndoneValuesIsRefused() throws Exception {
        for (String lock : LOCKS) {
            assertRefused(STALE, "load undo " + lock + " add", account.add(1));
        }
        assertRefused(STALE, "loadReadOnly undo lockNative", account.add(1));
        assertThatThrownBy(() -> runLocal("", "load undo lockNative add", account.add(1))).hasMessageContaining(STALE);
        assertThat(account.balance()).isEqualTo(100);
    }

    @Test
    void lockOfACurrentEntityCommits() throws Exception {
        for (String lock : LOCKS) {
            commit("load " + lock + " add " + lock + " add");
        }
        commit("load undo lockRefresh add", account.add(1));
        runLocal("", "load lockNative add");
        assertThat(account.balance()).isEqualTo(120 + 20 * LOCKS.size());
    }

    @Test
    void lockedEntityIsComparedAgainAfterAnUpdateOfItsRow() throws Exception {
        assertRefused(STALE, "lockFind addJdbc lockQuery add");
        assertRefused(OVERWRITE, "lockFind addJdbc add");
        assertRefused(OVERWRITE, "add flush addJdbc add");
        assertThat(account.balance()).isEqualTo(100);

        commit("lockFind addJdbc");
        commit("lockFind add flush addJdbc clear lockFind add");
        assertThat(account.balance()).isEqualTo(140);
    }

    @Test
    void dynamicUpdateDoesNotHideAnUndoneValueFromALock() throws Exception {
        createPouches();
        assertRefused(STALE, "addPoints undo flush lockPouch", changePouch(1, "balance = 0"));
        assertRefused(OVERWRITE, "addPoints undo flush addDynamic", changePouch(1, "balance = 0"));
        commit("addPoints undo", changePouch(1, "balance = 0"));
        assertThat(pouchBalances()).containsExactly("100", "100");
    }

    @Test
    void undeclaredEntityIsLoadedOnlyWithALock() throws Exception {
        try (Application strict = deployment.start("mappings-strict", Application.WITH_AGENT,
                hibernate.classPathOption(),
                "driver.mode=at", "holdfast.agent.unlockedTables=")) {
            // On PostgreSQL, Hibernate 7 returns null instead, and fails the local commit.
            assertThatThrownBy(() -> strict.scenario("", "Entities.run", account.id(), "load", ""))
                    .hasMessageFindingMatch("is read without a lock|UnexpectedRollbackException");
            // The second time, the agent knows the table as an AT table.
            for (int i = 0; i < 2; i++) {
                String xid = strict.begin();
                strict.scenario(xid, "Entities.run", account.id(),
                        "lockFind add merge", "");
                strict.commit(xid);
            }
        }
        assertThat(account.balance()).isEqualTo(120);
    }

    @Test
    void versionOfADetachedEntityIsNotTrusted() throws Exception {
        createPouches();
        assertRefused("the version of a detached entity", "mergeUndeclaredCopy");
        commit("mergeCopy");
        assertThat(pouchBalances()).containsExactly("1", "100");
    }

    @Test
    void entityThatCannotBeComparedIsNotOverwritten() throws Exception {
        createPouches();
        assertRefused(OVERWRITE, "addLoose undo", changePouch(1, "account_id = holder"));
        deployment.orders.execute("delete from account where id = '" + account.id() + "'");
        assertRefused(OVERWRITE, "add undo",
                Step.at(deployment.orders, "insert into account (id, balance) values ('" + account.id() + "', 1)"));
    }

    @Test
    void eachKindOfPropertyIsCompared() throws Exception {
        createPouches();
        for (String change : List.of("rate = 2", "points = 1", "note = 'undone'", "closed = '2021-01-01'",
                "account_id = holder",
                "parent_holder = holder, parent_slot = 4")) {
            assertRefused(STALE, "loadPouches undo lockPouch", changePouch(1, change));
        }
    }

    @Test
    void otherRowsAndRoundedWritesDoNotPreventALock() throws Exception {
        createPouches();
        commit("loadPouches undo lockPouch clear", changePouch(2, "balance = 0"));
        commit("roundPouch flush lockPouch addPouches");
        assertThat(pouchBalances()).containsExactly("110", "110");
    }

    @Test
    void versionThatOccursTwiceIsRefused() throws Exception {
        createPouches();
        deployment.orders.execute("update pouch set note = null where holder = '" + account.id() + "'");
        assertRefused(OVERWRITE, "loadPouches undo competeForPouch addPouches",
                changePouch(1, "balance = 900, version = 1"));
        assertThat(pouchBalances()).containsExactly("50", "100");

        String xid = shop.begin();
        assertThatThrownBy(() -> runLocal(xid, "loadPouches competeForPouch roundPouch"))
                .hasMessageContaining("OptimisticLock");
        assertThatThrownBy(() -> shop.commit(xid)).hasMessageContaining("acceptLocalRollbacks");
        commit("addPouches");
        assertThat(pouchBalances()).containsExactly("60", "110");
    }

    @Test
    void batchOfVersionedUpdatesIsUndone() throws Exception {
        createPouches();
        String xid = shop.begin();
        runLocal(xid, "addPouches");
        assertThat(pouchBalances()).containsExactly("110", "110");
        shop.rollback(xid);
        assertThat(pouchBalances()).containsExactly("100", "100");
    }

    @Test
    void sessionCacheAnswersNeitherALockNorAReadAfterIt() {
        for (String lock : List.of("lockMapper", "lockJdbc")) {
            assertThat(commit("readCommitted readMapper undo " + lock + " readMapper", account.add(1)))
                    .isEqualTo("100");
        }
        assertThat(commit("readCommitted readMapper undo lockNested", account.add(1))).isEqualTo("100");
        assertThat(commit("lockMapper addJdbc lockMapper")).isEqualTo("110");
    }

    @Test
    void keysDoNotRepeatAfterARollback() throws Exception {
        assertFreshKeys(shop);
        String xid = shop.begin();
        assertThat(shop.scenario(xid, "Entities.runAsAction", account.id(), "create clear", "")).isEmpty();
        assertThat(shop.commit(xid)).isEqualTo("Committed");
    }

    @Test
    void keysDoNotRepeatAfterAnXaRollback() throws Exception {
        assumeTrue(hibernate == Hibernate.V6, "one version justifies the time for another process");
        try (Application xa = start(dialect, hibernate, "xa")) {
            assertFreshKeys(xa);
        }
    }

    @Test
    void hibernatesCallbacksCannotRunAtAnXaPrepare() throws Exception {
        try (Application xa = start(dialect, hibernate, "xa")) {
            for (String callback : List.of("synchronization", "interceptor", "listener")) {
                String xid = xa.begin();
                assertThatThrownBy(() -> xa.scenario(xid, "Entities.addWithCallback", account.id(), callback))
                        .as(callback)
                        .hasMessageContaining("only prepared");
                assertThatThrownBy(() -> xa.commit(xid)).hasMessageContaining("cannot commit");
            }
            String xid = xa.begin();
            xa.scenario(xid, "Entities.addWithCallback", account.id(), "none");
            assertThat(xa.commit(xid)).isEqualTo("Committed");
        }
        assertThat(account.balance()).isEqualTo(110);
    }

    private void assertFreshKeys(Application application) throws SQLException {
        for (String step : dialect == Dialect.POSTGRESQL ? List.of("create") : List.of("create", "increment")) {
            List<String> keys = new ArrayList<>();
            for (int i = 0; i < 2; i++) {
                String xid = application.begin();
                keys.add(application.scenario(xid, "Entities.run", account.id(), "add flush " + step, ""));
                application.rollback(xid);
            }
            assertThat(keys).doesNotHaveDuplicates();
        }
        assertThat(account.balance()).isEqualTo(100);
        assertThat(deployment.orders.column("select id from coupon")).isEmpty();
    }

    @Test
    void entityWithASequenceIsInsertedAndRolledBack() throws Exception {
        assumeTrue(dialect == Dialect.POSTGRESQL || dialect == Dialect.MARIADB && hibernate != Hibernate.V5,
                "the dialect has no sequences");
        String xid = shop.begin();
        String query = "select holder from coupon where id = " + runLocal(xid, "voucher");
        assertThat(deployment.orders.column(query)).containsExactly(account.id());

        assertThat(shop.rollback(xid)).isEqualTo("Rollbacked");
        assertThat(deployment.orders.column(query)).isEmpty();
    }

    @Test
    void writeThatReliesOnUndoneValuesIsRefused() throws Exception {
        assertRefused(OVERWRITE, "load undo add", account.add(1));
        assertRefused(STALE, "merge undo", account.add(1));
        commit("merge");
        commit("merge add");
        assertThat(account.balance()).isEqualTo(110);

        createPouches();
        deployment.orders.execute("update pouch set note = null where holder = '" + account.id() + "'");
        assertRefused(OVERWRITE, "loadPouches undo competeForPouch removePouch",
                changePouch(1, "balance = 0, version = 1"));
        commit("mergePouch");
        assertThat(pouchBalances()).containsExactly("50", "100");
        commit("removePouch");
        assertThat(pouchBalances()).containsExactly("100");
    }

    @Test
    void unchangedMergeIsCheckedAfterAClearAndWithoutItsRow() throws Exception {
        assertRefused(STALE, "merge undo clear", account.add(1));

        deployment.orders.execute("delete from account where id = '" + account.id() + "'");
        assertRefused("its row is gone", "merge undo",
                Step.at(deployment.orders, "insert into account (id, balance) values ('" + account.id() + "', 1)"));
    }

    @Test
    void retryCannotRepeatAnUnflushedChange() {
        for (String change : List.of("add", "addInBatch")) {
            String xid = shop.begin();
            runLocal(xid, "lockNative retry:" + change);
            assertThatThrownBy(() -> shop.commit(xid)).hasMessageContaining("left unflushed changes");
            eventually(() -> assertThat(account.balance()).isEqualTo(100));
        }
        assertRefused("has cached before", "retry:addToObject");
        commit("lockNative add flush retry:lockJdbc");
    }

    @Test
    void myBatisNeverReturnsASecondCopyOfACachedObject() {
        assertThat(commit("addToObject lockMapper lockJdbc addToObject")).isEqualTo("120");
        assertRefused("has cached before", "readObject lockJdbc readObject");
        assertRefused("has cached before", "addToObject addJdbc addToObject");
    }

    @Test
    void entityIsNotLockedInASessionThatWouldDropItsChange() {
        assertRefused("would drop any change", "lockInReadOnly");
        assertRefused("would drop any change", "lockAfterCommit");
        assertThatThrownBy(() -> shop.scenario(shop.begin(), "Entities.runInScope", account.id(), "lockNative add"))
                .hasMessageContaining("would drop any change");
    }

    @Test
    void sessionOutsideALocalTransactionDoesNotHideTheWriteOfAnotherBranch() throws Exception {
        for (String lock : List.of("addToObject", "lockNative")) {
            String xid = shop.begin();
            assertThatThrownBy(() -> shop.scenario(xid, "Entities.runInScope", account.id(),
                    lock + " addInTransaction " + lock))
                    .hasMessageFindingMatch("has cached before|would drop any change");
            shop.rollback(xid);
        }
        String xid = shop.begin();
        assertThat(shop.scenario(xid, "Entities.runInScope", account.id(), "lockMapper addInTransaction lockMapper"))
                .isEqualTo("110");
        shop.commit(xid);
    }

    @Test
    void discardedWritesVeto() throws Exception {
        for (String steps : List.of("addJdbc addInBatchBeforeCommit", "addJdbc persistAfterCommit")) {
            String xid = shop.begin();
            runLocal(xid, steps);
            assertThatThrownBy(() -> shop.commit(xid)).as(steps).hasMessageContaining("its writes were discarded");
            eventually(() -> assertThat(account.balance()).isEqualTo(100));
        }
        String xid = shop.begin();
        shop.scenario(xid, "Entities.runInScope", account.id(), "addInBatch");
        assertThatThrownBy(() -> shop.commit(xid)).hasMessageContaining("without a flush");
    }

    @Test
    void caughtFailureOfALocalCommitOrBeginVetoes() throws Exception {
        String flushed = shop.begin(account.add(1));
        assertThatThrownBy(() -> runLocal(flushed, "spoilFlush")).isInstanceOf(ClientException.class);
        assertThatThrownBy(() -> shop.commit(flushed))
                .hasMessageContaining("the commit of a Spring transaction has failed");
        eventually(() -> assertThat(account.balance()).isEqualTo(100));

        String xid = shop.begin();
        runLocal(xid, "beginInVain");
        assertThatThrownBy(() -> shop.commit(xid)).hasMessageContaining("could not begin");
    }

    @Test
    void caughtRollbackOfUnflushedWritesVetoes() throws Exception {
        for (String steps : List.of("lockNative add fail", "addInBatch fail")) {
            String xid = shop.begin();
            assertThatThrownBy(() -> runLocal(xid, steps)).hasMessageContaining("business failure");
            assertThatThrownBy(() -> shop.commit(xid)).hasMessageContaining("unflushed writes");
        }
        String reading = shop.begin(account.add(1));
        assertThatThrownBy(() -> runLocal(reading, "load fail")).hasMessageContaining("business failure");
        assertThatThrownBy(() -> shop.commit(reading)).hasMessageContaining("a Spring transaction was rolled back");
        eventually(() -> assertThat(account.balance()).isEqualTo(100));
    }
}
