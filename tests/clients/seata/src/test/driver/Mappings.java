package driver;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import javax.persistence.ElementCollection;
import javax.persistence.Entity;
import javax.persistence.EntityManager;
import javax.persistence.Id;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.CacheNamespace;
import org.apache.ibatis.annotations.Options;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.annotations.Update;
import org.apache.ibatis.session.ExecutorType;
import org.apache.ibatis.session.SqlSession;
import org.apache.seata.core.context.RootContext;
import org.apache.seata.tm.api.GlobalTransaction;
import org.apache.seata.tm.api.GlobalTransactionContext;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.cfg.Configuration;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** Uses Hibernate and MyBatis in a SUPPORTS scope, which keeps their sessions bound to the thread. */
final class Mappings {

    @Entity(name = "account")
    public static class Account {
        @Id
        String id;
        int balance;
        @ElementCollection
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<String> tags = new HashSet<>();
    }

    @Entity(name = "tariff")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    public static class Tariff {
        @Id
        int id;
        int price;
    }

    public interface Plain {
        @Select("select balance from account where id = #{id}")
        int read(String id);

        @Update("update account set balance = balance + 1 where id = #{id}")
        int write(String id);
    }

    @CacheNamespace
    public interface Cached {
        @Select("select price from tariff")
        int read();

        @Select("select balance from account where id = #{id}")
        int readBalance(String id);

        @Select("select price from tariff where id = 1 for update")
        int lock();

        @Select("insert into tariff values (2, 0) returning price")
        @Options(useCache = false)
        int insert();

        @Update("update tariff set price = 0 where id = 1")
        int write();
    }

    private static Mappings instance;

    private final SessionFactory hibernate;
    private final EntityManager shared;
    private final SqlSessionTemplate simple;
    private final SqlSessionTemplate batch;
    private final TransactionTemplate scope;
    private final Boundaries boundaries;
    private GlobalTransaction global;

    private Mappings(DataSource source, Boundaries boundaries) throws Exception {
        this.boundaries = boundaries;
        Configuration configuration = new Configuration().addAnnotatedClass(Account.class)
                .addAnnotatedClass(Tariff.class)
                .setProperty("hibernate.cache.region.factory_class", "ehcache")
                .setProperty("hibernate.cache.use_query_cache", "true");
        configuration.getProperties().put("hibernate.connection.datasource", source);
        hibernate = configuration.buildSessionFactory();
        shared = SharedEntityManagerCreator.createSharedEntityManager(hibernate);
        SqlSessionFactoryBean factory = new SqlSessionFactoryBean();
        factory.setDataSource(source);
        simple = new SqlSessionTemplate(factory.getObject());
        batch = new SqlSessionTemplate(factory.getObject(), ExecutorType.BATCH);
        simple.getConfiguration().addMapper(Plain.class);
        simple.getConfiguration().addMapper(Cached.class);
        scope = new TransactionTemplate(new DataSourceTransactionManager(source));
        scope.setPropagationBehavior(TransactionDefinition.PROPAGATION_SUPPORTS);
    }

    static synchronized Mappings of(ApplicationContext beans) throws Exception {
        if (instance == null) {
            instance = new Mappings(beans.getBean(Databases.class).source("orders"), beans.getBean(Boundaries.class));
        }
        return instance;
    }

    /** Takes an account and its steps. Returns a line with the result or the error of each step. */
    static synchronized Object run(ApplicationContext beans, String... arguments) throws Exception {
        List<String> results = new ArrayList<>();
        of(beans).scope.executeWithoutResult(status -> {
            for (String step : arguments[1].split(" ")) {
                try {
                    results.add(step + "=" + instance.step(step, arguments[0]));
                } catch (Exception e) {
                    results.add(step + " failed: " + e + " " + e.getCause());
                }
            }
        });
        return String.join("\n", results);
    }

    Object step(String name, String id) throws Exception {
        return switch (name) {
            case "begin" -> {
                global = GlobalTransactionContext.createNew();
                global.begin();
                yield "";
            }
            case "commit" -> {
                global.commit();
                yield "";
            }
            case "rollback" -> {
                global.rollback();
                yield "";
            }
            case "read" -> simple.getMapper(Plain.class).read(id);
            case "queue" -> batch.getMapper(Plain.class).write(id);
            case "queueLocked" -> boundaries.locked(() -> step("queue", id).toString());
            case "discard" -> {
                try (SqlSession session = simple.getSqlSessionFactory().openSession(false)) {
                    session.getMapper(Plain.class).write(id);
                    session.rollback(true);
                }
                yield "";
            }
            case "flush" -> batch.flushStatements().size();
            case "readCached" -> simple.getMapper(Cached.class).read();
            case "readCachedBalance" -> simple.getMapper(Cached.class).readBalance(id);
            case "lockCached" -> simple.getMapper(Cached.class).lock();
            case "insertCached" -> simple.getMapper(Cached.class).insert();
            case "writeCached" -> simple.getMapper(Cached.class).write();
            case "find" -> shared.find(Account.class, id).balance;
            case "change" -> local(session -> ++session.find(Account.class, id).balance);
            case "changeAndSuspend" -> new TransactionTemplate(new JpaTransactionManager(hibernate)).execute(status -> {
                int balance = ++shared.find(Account.class, id).balance;
                String xid = RootContext.unbind();
                shared.createQuery("select count(*) from account").getSingleResult();
                RootContext.bind(xid);
                return balance;
            });
            case "query" -> local(session -> session.createQuery("select balance from account where id = :id")
                    .setParameter("id", id).setCacheable(true).uniqueResult());
            case "findCached" -> local(session -> session.find(Tariff.class, 1).price);
            case "changeCached" -> local(session -> ++session.find(Tariff.class, 1).price);
            case "collection" -> local(session -> session.find(Account.class, id).tags.add("new"));
            case "bulk" -> local(session -> session.createQuery("update tariff set price = 0").executeUpdate());
            case "native" -> local(session -> session.createNativeQuery("update tariff set price = 0").executeUpdate());
            default -> throw new IllegalArgumentException(name);
        };
    }

    private Object local(Function<Session, Object> work) {
        try (Session session = hibernate.openSession()) {
            session.beginTransaction();
            try {
                Object result = work.apply(session);
                session.getTransaction().commit();
                return result;
            } catch (RuntimeException e) {
                session.getTransaction().rollback();
                throw e;
            }
        }
    }
}
