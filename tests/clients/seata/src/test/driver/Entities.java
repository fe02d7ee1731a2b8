package driver;

import java.io.Serializable;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.math.BigDecimal;
import java.sql.DatabaseMetaData;
import java.time.LocalDate;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.persistence.AttributeConverter;
import javax.persistence.CascadeType;
import javax.persistence.Column;
import javax.persistence.Convert;
import javax.persistence.Embeddable;
import javax.persistence.EmbeddedId;
import javax.persistence.Entity;
import javax.persistence.EntityManager;
import javax.persistence.FetchType;
import javax.persistence.GeneratedValue;
import javax.persistence.GenerationType;
import javax.persistence.Id;
import javax.persistence.JoinColumn;
import javax.persistence.LockModeType;
import javax.persistence.ManyToOne;
import javax.persistence.OneToMany;
import javax.persistence.OneToOne;
import javax.persistence.SequenceGenerator;
import javax.persistence.Table;
import javax.persistence.TableGenerator;
import javax.persistence.Version;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.One;
import org.apache.ibatis.annotations.Result;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.annotations.Update;
import org.apache.ibatis.session.ExecutorType;
import org.apache.seata.core.context.RootContext;
import org.apache.seata.core.model.BranchType;
import org.apache.seata.tm.TransactionManagerHolder;
import org.apache.seata.tm.api.GlobalTransaction;
import org.apache.seata.tm.api.GlobalTransactionContext;
import org.hibernate.Interceptor;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.annotations.Formula;
import org.hibernate.annotations.NotFound;
import org.hibernate.annotations.NotFoundAction;
import org.hibernate.cfg.Configuration;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PostCommitUpdateEventListener;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.PreparedStatementCreator;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcUtils;
import org.springframework.jdbc.support.incrementer.MySQLMaxValueIncrementer;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.vendor.HibernateJpaDialect;
import org.springframework.retry.support.RetryTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Loads, locks and creates entities in one local transaction, which MyBatis and a JdbcTemplate share. */
final class Entities {

    @Entity(name = "account")
    public static class Account {
        @Id
        String id;
        int balance;
        @OneToMany(mappedBy = "account")
        List<Pouch> pouchs;
    }

    /** Another view of an account, whose card owns their association. */
    @Entity(name = "holder")
    @Table(name = "account")
    public static class Holder {
        @Id
        String id;
        @OneToOne(mappedBy = "holder", cascade = CascadeType.ALL)
        Card card;
    }

    @Entity(name = "card")
    public static class Card {
        @Id
        String id;
        @OneToOne
        Holder holder;
    }

    /** Has the kinds of properties whose snapshots differ in form from their loaded values. */
    @Entity(name = "pouch")
    public static class Pouch {
        @EmbeddedId
        Key id;
        @Version
        int version;
        int balance;
        BigDecimal rate;
        @Convert(converter = Notes.class)
        Note note;
        Validity validity;
        @ManyToOne(fetch = FetchType.LAZY)
        Account account;
        @ManyToOne(fetch = FetchType.LAZY)
        @JoinColumn(name = "parent_holder", referencedColumnName = "holder")
        @JoinColumn(name = "parent_slot", referencedColumnName = "slot")
        Pouch parent;
        @Column(insertable = false, updatable = false)
        Integer points;
        @Formula("balance * 2")
        int doubled;
    }

    /** Hibernate writes only its changed columns. */
    @Entity(name = "dynamicPouch")
    @Table(name = "pouch")
    @DynamicUpdate
    public static class DynamicPouch {
        @EmbeddedId
        Key id;
        int balance;
        Integer points;
    }

    @Entity(name = "loosePouch")
    @Table(name = "pouch")
    public static class LoosePouch {
        @EmbeddedId
        Key id;
        int balance;
        @ManyToOne
        @NotFound(action = NotFoundAction.IGNORE)
        Account account;
    }

    @Embeddable
    public static class Key implements Serializable {
        String holder;
        long slot;

        @Override
        public boolean equals(Object other) {
            return other instanceof Key key && holder.equals(key.holder) && slot == key.slot;
        }

        @Override
        public int hashCode() {
            return Objects.hash(holder, slot);
        }
    }

    @Embeddable
    public static class Validity {
        LocalDate opened;
        LocalDate closed;
    }

    public static class Note {
        String text;
    }

    public static class Notes implements AttributeConverter<Note, String> {
        @Override
        public String convertToDatabaseColumn(Note note) {
            return note == null ? null : note.text;
        }

        @Override
        public Note convertToEntityAttribute(String text) {
            Note note = new Note();
            note.text = text;
            return text == null ? null : note;
        }
    }

    @Entity(name = "coupon")
    public static class Coupon {
        @Id
        @GeneratedValue(strategy = GenerationType.TABLE, generator = "coupons")
        @TableGenerator(name = "coupons", table = "coupon_keys", allocationSize = 1)
        long id;
        String holder;
    }

    @Entity(name = "voucher")
    @Table(name = "coupon")
    public static class Voucher {
        @Id
        @GeneratedValue(generator = "vouchers")
        @SequenceGenerator(name = "vouchers", sequenceName = "voucher_keys", allocationSize = 1)
        long id;
        String holder;
    }

    public interface Balances {
        @Select("select balance from account where id = #{id}")
        int read(String id);

        @Select("select balance from account where id = #{id} for update")
        int lock(String id);

        @Select("select id, balance from account where id = #{id}")
        Account readObject(String id);

        @Select("select id, balance from account where id = #{id} for update")
        Account lockObject(String id);

        @Update("update account set balance = balance + 10 where id = #{id}")
        int add(String id);

        @Update("update account set balance = null where id = #{id}")
        int violate(String id);

        @Select("select ${expression}")
        String evaluate(String expression);

        @Select("select id from account where id = #{id} for update")
        @Result(property = "balance", column = "id", one = @One(select = "read"))
        Account lockWithNestedRead(String id);
    }

    private static final LockModeType LOCK = LockModeType.PESSIMISTIC_WRITE;
    private static Entities instance;

    private final Set<String> ids = new HashSet<>();
    private final SessionFactory hibernate;
    private final EntityManager entities;
    private final Balances batch;
    private final Balances balances;
    private final JdbcTemplate jdbc;
    private final JdbcTemplate unproxied = new JdbcTemplate(Databases.pool("orders"));
    final TransactionTemplate local;

    private Entities(DataSource source, Configuration configuration) throws Exception {
        configuration.addAnnotatedClass(Account.class)
                .addAnnotatedClass(Pouch.class).addAnnotatedClass(Coupon.class).addAnnotatedClass(DynamicPouch.class)
                .addAnnotatedClass(LoosePouch.class).addAnnotatedClass(Voucher.class).addAnnotatedClass(Holder.class)
                .addAnnotatedClass(Card.class)
                .setProperty("hibernate.cache.use_second_level_cache", "false")
                .setProperty("hibernate.jdbc.batch_size", "10");
        if (JdbcUtils.extractDatabaseMetaData(source, DatabaseMetaData::getDatabaseProductVersion)
                .contains("MariaDB")) {
            configuration.setProperty("hibernate.dialect", "org.hibernate.dialect.MariaDBDialect");
        }
        configuration.getProperties().put("hibernate.connection.datasource", source);
        hibernate = configuration.buildSessionFactory();
        entities = SharedEntityManagerCreator.createSharedEntityManager(hibernate);
        JpaTransactionManager transactions = new JpaTransactionManager(hibernate);
        transactions.setDataSource(source);
        transactions.setJpaDialect(new HibernateJpaDialect());
        local = new TransactionTemplate(transactions);
        jdbc = new JdbcTemplate(source);
        SqlSessionFactoryBean factory = new SqlSessionFactoryBean();
        factory.setDataSource(source);
        factory.getObject().getConfiguration().addMapper(Balances.class);
        batch = new SqlSessionTemplate(factory.getObject(), ExecutorType.BATCH).getMapper(Balances.class);
        balances = new SqlSessionTemplate(factory.getObject()).getMapper(Balances.class);
    }

    static synchronized Entities of(ApplicationContext beans) throws Exception {
        if (instance == null) {
            instance = create(beans, new Configuration());
        }
        return instance;
    }

    private static Entities create(ApplicationContext beans, Configuration configuration) throws Exception {
        String xid = RootContext.unbind();
        Entities created = new Entities(beans.getBean(Databases.class).source("orders"), configuration);
        RootContext.bind(Objects.toString(xid, ""));
        return created;
    }

    /** Takes an account, and the kind of callback that Hibernate runs after the local commit. */
    static Object addWithCallback(ApplicationContext beans, String... arguments) throws Exception {
        Configuration configuration = new Configuration();
        if (arguments[1].equals("interceptor")) {
            configuration.setInterceptor(idle(Interceptor.class));
        }
        Entities created = create(beans, configuration);
        if (arguments[1].equals("listener")) {
            ((SessionFactoryImplementor) created.hibernate).getServiceRegistry().getService(EventListenerRegistry.class)
                    .appendListeners(EventType.POST_COMMIT_UPDATE, idle(PostCommitUpdateEventListener.class));
        }
        return created.inTransaction(arguments[0], arguments[1].equals("synchronization") ? "synchronize add" : "add",
                "");
    }

    /** Takes two accounts and the size of a batch. Locks the first, and reads its pouches while the session also has the second. */
    static Object fetchPouches(ApplicationContext beans, String... arguments) throws Exception {
        Entities created = create(beans,
                new Configuration().setProperty("hibernate.default_batch_fetch_size", arguments[2])
                        .setProperty("hibernate.connection.handling_mode", "DELAYED_ACQUISITION_AND_HOLD"));
        TransactionTemplate local = new TransactionTemplate(created.local.getTransactionManager());
        local.setIsolationLevel(TransactionTemplate.ISOLATION_READ_COMMITTED);
        return local.execute(status -> {
            created.entities.find(Account.class, arguments[1]);
            return created.entities.find(Account.class, arguments[0], LOCK).pouchs.size();
        });
    }

    /** The interfaces differ between the versions of Hibernate. A listener claims every entity. */
    private static <T> T idle(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[]{type},
                (proxy, method, arguments) -> method.getReturnType() == boolean.class
                        ? method.getName().startsWith("requires")
                        : null));
    }

    /** Takes an account, its steps, and the xid for the step undo. Uses a global lock if it has no xid. Returns the last result. */
    static synchronized Object run(ApplicationContext beans, String... arguments) throws Exception {
        Entities entities = of(beans);
        Callable<String> work = () -> entities.inTransaction(arguments[0], arguments[1], arguments[2]);
        return RootContext.inGlobalTransaction() ? work.call() : beans.getBean(Boundaries.class).locked(work);
    }

    /** Takes an account and its steps, which share their sessions in a scope without a local transaction. */
    static Object runInScope(ApplicationContext beans, String... arguments) throws Exception {
        Entities entities = of(beans);
        TransactionTemplate scope = new TransactionTemplate(entities.local.getTransactionManager());
        scope.setPropagationBehavior(TransactionTemplate.PROPAGATION_SUPPORTS);
        return entities.inScope(scope, arguments[0], arguments[1], "");
    }

    /** Takes the class of a transaction manager for Hibernate's own API, an account, and its steps. */
    static Object runWithManager(ApplicationContext beans, String... arguments) throws Exception {
        Entities entities = of(beans);
        Object manager = Class.forName(arguments[0]).getConstructor(SessionFactory.class)
                .newInstance(entities.hibernate);
        return entities.inScope(new TransactionTemplate((PlatformTransactionManager) manager), arguments[1],
                arguments[2], "");
    }

    String inTransaction(String id, String steps, String otherXid) {
        return inScope(local, id, steps, otherXid);
    }

    private String inScope(TransactionTemplate scope, String id, String steps, String otherXid) {
        return scope.execute(status -> {
            Object result = null;
            for (String step : steps.split(" ")) {
                try {
                    result = step(step, id, otherXid);
                } catch (Exception e) {
                    throw new IllegalStateException(step + " failed", e);
                }
            }
            return String.valueOf(result);
        });
    }

    /** Like {@link #run}, with the branch type of a Try. */
    static Object runAsAction(ApplicationContext beans, String... arguments) throws Exception {
        RootContext.bindBranchType(BranchType.TCC);
        try {
            return run(beans, arguments);
        } finally {
            RootContext.unbindBranchType();
        }
    }

    private Object step(String name, String id, String otherXid) throws Exception {
        if (name.startsWith("retry:")) {
            return new RetryTemplate().execute(attempt -> {
                step(name.substring("retry:".length()), id, otherXid);
                return step(attempt.getRetryCount() == 0 ? "fail" : "flush", id, otherXid);
            });
        }
        return switch (name) {
            case "readCommitted" -> jdbc.update("set transaction isolation level read committed");
            case "undo" -> TransactionManagerHolder.get().rollback(otherXid);
            case "load" -> entities.find(Account.class, id);
            case "loadReadOnly" -> entities.createQuery("from account where id = ?1").setParameter(1, id)
                    .setHint("org.hibernate.readOnly", true).getSingleResult();
            case "add" -> entities.find(Account.class, id).balance += 10;
            case "merge" -> entities.merge(entities.find(Account.class, id));
            case "mergePouch" -> entities.merge(pouch(id, 1));
            case "mergeCopy" -> mergeCopy(id, "pouch");
            case "mergeUndeclaredCopy" -> mergeCopy(id, "");
            case "removePouch" -> done(() -> entities.remove(pouch(id, 1)));
            case "suspend" -> {
                GlobalTransaction global = GlobalTransactionContext.getCurrent();
                global.resume(global.suspend());
                yield "";
            }
            case "attachCard" -> {
                Card card = new Card();
                card.id = id;
                card.holder = entities.find(Holder.class, id);
                yield (card.holder.card = card).id;
            }
            case "countCardsOutside" -> {
                GlobalTransaction global = GlobalTransactionContext.getCurrent();
                var suspended = global.suspend();
                try {
                    yield entities.createQuery("select count(*) from card").getSingleResult();
                } finally {
                    global.resume(suspended);
                }
            }
            case "batchAcrossSuspension" -> jdbc.execute((PreparedStatementCreator) connection -> connection
                    .prepareStatement("update account set balance = 0 where id = ?"), statement -> {
                        statement.setString(1, id);
                        statement.addBatch();
                        String xid = RootContext.unbind();
                        try {
                            return statement.executeBatch();
                        } finally {
                            RootContext.bind(xid);
                        }
                    });
            case "findLockedOrNull" -> String.valueOf(entities.find(Account.class, id, LOCK) == null);
            case "synchronize" -> {
                Object transaction = entities.unwrap(Session.class).getTransaction();
                Method register = Stream.of(transaction.getClass().getMethods())
                        .filter(method -> method.getName().equals("registerSynchronization")).findFirst().orElseThrow();
                yield register.invoke(transaction, idle(register.getParameterTypes()[0]));
            }
            case "clear" -> done(entities::clear);
            case "flush" -> done(entities::flush);
            case "lockNative" ->
                entities.createNativeQuery("select * from account where id = ?1 for update", Account.class)
                        .setParameter(1, id).getSingleResult();
            case "lockQuery" -> entities.createQuery("from account where id = ?1").setParameter(1, id)
                    .setLockMode(LOCK).getSingleResult();
            case "lockFind" -> entities.find(Account.class, id, LOCK);
            case "lockEntity" -> done(() -> entities.lock(entities.find(Account.class, id), LOCK));
            case "lockRefresh" -> done(() -> entities.refresh(entities.find(Account.class, id), LOCK));
            case "lockJdbc" -> jdbc.queryForList("select id from account where id = ? for update", id);
            case "lockMapper" -> balances.lock(id);
            case "lockNested" -> balances.lockWithNestedRead(id).balance;
            case "readMapper" -> balances.read(id);
            case "addInBatch" -> batch.add(id);
            case "addInBatchBeforeCommit" -> done(() -> TransactionSynchronizationManager
                    .registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void beforeCommit(boolean isReadOnly) {
                            batch.add(id);
                        }
                    }));
            case "lockAfterCommit" -> done(() -> TransactionSynchronizationManager
                    .registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCommit() {
                            inTransaction(id, "lockNative add", "");
                        }
                    }));
            case "lockInReadOnly" -> {
                TransactionTemplate readOnly = new TransactionTemplate(local.getTransactionManager());
                readOnly.setReadOnly(true);
                readOnly.setPropagationBehavior(TransactionTemplate.PROPAGATION_REQUIRES_NEW);
                yield inScope(readOnly, id, "lockNative add", "");
            }
            case "persistAfterCommit" -> done(() -> TransactionSynchronizationManager
                    .registerSynchronization(new TransactionSynchronization() {
                        @Override
                        public void afterCommit() {
                            Account opened = new Account();
                            opened.id = id + "-new";
                            entities.persist(opened);
                        }
                    }));
            case "spoilFlush" -> entities.find(Account.class, id).id = "altered";
            case "beginInVain" -> done(() -> Declarations.discard(() -> new DataSourceTransactionManager(
                    new DriverManagerDataSource("jdbc:unknown:orders")).getTransaction(null)));
            case "failInBatch" -> batch.violate(id);
            case "readAndCatch" -> done(() -> Declarations.discard(() -> balances.read(id)));
            case "fail" -> throw new UnsupportedOperationException("business failure");
            case "outlastASecond" ->
                new CompletableFuture<>().completeOnTimeout("", 1_100, TimeUnit.MILLISECONDS).join();
            case "readObject" -> balances.readObject(id).balance;
            case "addToObject" -> balances.lockObject(id).balance += 10;
            case "distinctIds" -> ids.add(balances
                    .evaluate(System.getProperty("driver.url").contains("postgres") ? "gen_random_uuid()" : "uuid()"));
            case "addJdbc" -> jdbc.update("update account set balance = balance + 10 where id = ?", id);
            case "addInTransaction" -> inTransaction(id, "addJdbc", "");
            case "loadPouches" -> List.of(pouch(id, 1), pouch(id, 2));
            case "lockPouch" ->
                jdbc.queryForList("select slot from pouch where holder = ? and slot = 1 for update", id);
            case "addPouches" -> (pouch(id, 1).balance += 10) + (pouch(id, 2).balance += 10);
            case "addPoints" -> entities.find(DynamicPouch.class, key(id, 1)).points = 1;
            case "addDynamic" -> entities.find(DynamicPouch.class, key(id, 1)).balance += 10;
            case "addLoose" -> entities.find(LoosePouch.class, key(id, 1)).balance += 10;
            case "roundPouch" -> pouch(id, 1).rate = new BigDecimal("0.12345");
            case "competeForPouch" -> compete(id);
            case "create" -> {
                Coupon coupon = new Coupon();
                coupon.holder = id;
                entities.persist(coupon);
                yield coupon.id;
            }
            case "voucher" -> {
                Voucher voucher = new Voucher();
                voucher.holder = id;
                entities.persist(voucher);
                yield voucher.id;
            }
            case "increment" ->
                new MySQLMaxValueIncrementer(jdbc.getDataSource(), "key_counter", "next_val").nextLongValue();
            default -> throw new IllegalArgumentException(name);
        };
    }

    private Pouch mergeCopy(String holder, String unlockedTables) {
        Pouch detached = new Pouch();
        detached.id = pouch(holder, 1).id;
        detached.balance = 1;
        String waiver = System.setProperty("holdfast.agent.unlockedTables", unlockedTables);
        try {
            return entities.merge(detached);
        } finally {
            System.setProperty("holdfast.agent.unlockedTables", waiver);
        }
    }

    private Pouch pouch(String holder, long slot) {
        return entities.find(Pouch.class, key(holder, slot));
    }

    private static Key key(String holder, long slot) {
        Key key = new Key();
        key.holder = holder;
        key.slot = slot;
        return key;
    }

    private int compete(String holder) {
        String xid = RootContext.unbind();
        try {
            return unproxied.update(
                    "update pouch set balance = 50, version = version + 1 where holder = ? and slot = 1", holder);
        } finally {
            RootContext.bind(xid);
        }
    }

    private static String done(Runnable step) {
        step.run();
        return "";
    }
}
