package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.spring.TransactionalCallerTest.Shop;
import io.holdfast.spring.converters.OwnerFill;
import io.holdfast.spring.converters.SitePrefix;
import jakarta.persistence.PrePersist;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.LocalDate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TimeZone;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Update;
import org.apache.ibatis.annotations.UpdateProvider;
import org.apache.ibatis.executor.Executor;
import org.apache.ibatis.mapping.Environment;
import org.apache.ibatis.mapping.MappedStatement;
import org.apache.ibatis.plugin.Interceptor;
import org.apache.ibatis.plugin.Intercepts;
import org.apache.ibatis.plugin.Invocation;
import org.apache.ibatis.plugin.Signature;
import org.apache.ibatis.session.Configuration;
import org.apache.ibatis.session.SqlSessionFactoryBuilder;
import org.apache.ibatis.type.JdbcType;
import org.apache.ibatis.type.StringTypeHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mybatis.spring.SqlSessionTemplate;
import org.mybatis.spring.transaction.SpringManagedTransactionFactory;
import org.slf4j.LoggerFactory;
import org.slf4j.MDC;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.i18n.LocaleContextHolder;
import org.springframework.data.annotation.CreatedBy;
import org.springframework.data.domain.AuditorAware;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.RequestScope;
import org.springframework.web.context.request.ServletRequestAttributes;

/** The coordinator calls a Confirm without the thread-locals of the caller. */
class CallerThreadLocalsTest {

    private static final ThreadLocal<String> SITE = new ThreadLocal<>();

    static class Reading extends Banks.Bank {
        Reading(DataSource db) {
            super(db);
        }

        @Override
        public void take(int amount) {
            super.take(SITE.get() == null ? 0 : amount);
        }
    }

    static class Receipt {
        String site = "";

        @PrePersist
        void stamp() {
            site = SITE.get();
        }
    }

    static class ByCallback extends Banks.Bank {

        ByCallback(DataSource db) {
            super(db);
        }

        @Override
        public void take(int amount) {
            super.take(amount + new Receipt().site.length());
        }
    }

    static class Stamped {
        final String site = SITE.get();
    }

    static class ByConstructor extends Banks.Bank {

        ByConstructor(DataSource db) {
            super(db);
        }

        @Override
        public void take(int amount) {
            super.take(amount + new Stamped().site.length());
        }
    }

    static class Invoice {
        @CreatedBy
        String site = "";
    }

    static class Auditing {
        @Bean
        AuditorAware<String> auditor() {
            return () -> Optional.ofNullable(SITE.get());
        }
    }

    @Import(Auditing.class)
    static class ByAuditor extends Banks.Bank {

        ByAuditor(DataSource db) {
            super(db);
        }

        @Override
        public void take(int amount) {
            super.take(amount + new Invoice().site.length());
        }
    }

    static class Setting extends Reading {
        Setting(DataSource db) {
            super(db);
        }

        @Override
        public void take(int amount) {
            SITE.set("eu");
            try {
                super.take(amount);
            } finally {
                SITE.remove();
            }
        }
    }

    static class Collecting extends Banks.Bank {

        Collecting(DataSource db) {
            super(db);
        }

        @Override
        public void take(int amount) {
            Map<String, String> parameters = new HashMap<>();
            parameters.put("site", SITE.get());
            super.take(parameters.containsValue("eu") ? amount : 0);
        }
    }

    static final class Attributes {

        private static final ThreadLocal<Map<String, String>> CURRENT = new ThreadLocal<>();

        private static Map<String, String> all() {
            if (CURRENT.get() == null) {
                CURRENT.set(new HashMap<>());
            }
            return CURRENT.get();
        }

        static void select(String site) {
            all().put("site", site);
        }

        static boolean hasSite() {
            return all().containsKey("site");
        }
    }

    static class ReadingAttribute extends Banks.Bank {

        ReadingAttribute(DataSource db) {
            super(db);
        }

        @Override
        public void take(int amount) {
            super.take(Attributes.hasSite() ? amount : 0);
        }
    }

    static class SettingAttribute extends ReadingAttribute {

        SettingAttribute(DataSource db) {
            super(db);
        }

        @Override
        public void take(int amount) {
            Attributes.select("eu");
            super.take(amount);
        }
    }

    static class ReadingRequest extends Banks.Bank {

        ReadingRequest(DataSource db) {
            super(db);
        }

        @Override
        public void take(int amount) {
            super.take(RequestContextHolder.getRequestAttributes() == null ? 0 : amount);
        }
    }

    static final class Session {

        private static final ThreadLocal<Session> CURRENT = ThreadLocal.withInitial(Session::new);

        private String site = "";

        static Session get() {
            if (CURRENT.get() == null) {
                CURRENT.set(new Session());
            }
            return CURRENT.get();
        }
    }

    static class ReadingBean extends Banks.Bank {

        ReadingBean(DataSource db) {
            super(db);
        }

        @Override
        public void take(int amount) {
            super.take(Session.get().site.isEmpty() ? 0 : amount);
        }
    }

    public static class Qualifying extends StringTypeHandler {

        @Override
        public void setNonNullParameter(PreparedStatement statement, int index, String value, JdbcType type)
                throws SQLException {
            statement.setString(index, SITE.get() + value);
        }
    }

    static class ByTypeHandler extends Mapping {

        ByTypeHandler(DataSource db) {
            super(db);
        }

        @Override
        public void take(int amount) {
            accounts.byTypeHandler("");
        }
    }

    static class Logging extends Banks.Bank {
        Logging(DataSource db) {
            super(db);
        }

        private static String site() {
            return String.valueOf(SITE.get());
        }

        @Override
        public void take(int amount) {
            LoggerFactory.getLogger(Logging.class).info("Confirm for {}", site());
            super.take(amount);
        }
    }

    public static final class BusinessDay {
        private static final ThreadLocal<LocalDate> CURRENT = new ThreadLocal<>();

        public static String condition() {
            return CURRENT.get() == null ? "false" : "true";
        }

        public static String update() {
            return "update account set spent = 1 where " + condition();
        }
    }

    interface Accounts {
        @UpdateProvider(type = BusinessDay.class, method = "update")
        void byProvider();

        @Update("update account set spent = 1 where ${@io.holdfast.spring.CallerThreadLocalsTest$BusinessDay@condition()}")
        void byExpression();

        @Update("update account set spent = 1")
        void plainly();

        @Update("update account set spent = 1 where 'eu' = #{key, typeHandler=io.holdfast.spring.CallerThreadLocalsTest$Qualifying}")
        void byTypeHandler(String key);
    }

    @Intercepts(@Signature(type = Executor.class, method = "update", args = {MappedStatement.class, Object.class}))
    static class Filtering implements Interceptor {
        @Override
        public Object intercept(Invocation invocation) throws Throwable {
            return BusinessDay.condition().equals("true") ? invocation.proceed() : 0;
        }
    }

    abstract static class Mapping extends Banks.Bank {
        final Accounts accounts;

        Mapping(DataSource db, Interceptor... plugins) {
            super(db);
            Configuration configuration = new Configuration(
                    new Environment("test", new SpringManagedTransactionFactory(), db));
            configuration.addMapper(Accounts.class);
            List.of(plugins).forEach(configuration::addInterceptor);
            accounts = new SqlSessionTemplate(new SqlSessionFactoryBuilder().build(configuration))
                    .getMapper(Accounts.class);
        }
    }

    static class ByProvider extends Mapping {
        ByProvider(DataSource db) {
            super(db);
        }

        @Override
        public void take(int amount) {
            accounts.byProvider();
        }
    }

    static class ByExpression extends Mapping {
        ByExpression(DataSource db) {
            super(db);
        }

        @Override
        public void release(int amount) {
            accounts.byExpression();
        }
    }

    static class ByPlugin extends Mapping {
        ByPlugin(DataSource db) {
            super(db, new Filtering());
        }

        @Override
        public void take(int amount) {
            accounts.plainly();
        }
    }

    @AfterEach
    void clear() {
        LocaleContextHolder.resetLocaleContext();
        SitePrefix.SITE.remove();
        OwnerFill.USER.remove();
        Attributes.CURRENT.remove();
        RequestContextHolder.resetRequestAttributes();
        Session.CURRENT.remove();
        BusinessDay.CURRENT.remove();
        SITE.remove();
    }

    private static void order(ApplicationContext context) throws Exception {
        SITE.set("eu");
        context.getBean(Shop.class).order(() -> context.getBean(Banks.Money.class).hold(30));
    }

    @Test
    void aValueThatTheConfirmWouldLackIsRefused() {
        Banks.with(Shop.class, Reading.class).run(context -> {
            assertThatThrownBy(() -> order(context)).hasMessageContaining("CallerThreadLocalsTest.SITE");
            assertThat(Banks.account(context)).isEqualTo(Banks.UNTOUCHED);
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {Reading.class, ByProvider.class, ByExpression.class, ByPlugin.class, Collecting.class,
            ReadingAttribute.class, ReadingRequest.class, ReadingBean.class, ByTypeHandler.class, ByCallback.class,
            ByAuditor.class, ByConstructor.class})
    void soIsItForACallerWithoutATransaction(Class<?> participant) {
        Banks.with(Shop.class, participant).run(context -> {
            SITE.set("eu");
            Attributes.select("eu");
            RequestContextHolder.setRequestAttributes(new ServletRequestAttributes(new MockHttpServletRequest()));
            Session.get().site = "eu";
            BusinessDay.CURRENT.set(LocalDate.EPOCH);
            assertThatThrownBy(
                    () -> context.getBean(Shop.class).global(() -> context.getBean(Banks.Money.class).hold(30)))
                    .hasMessageContaining("depends on a thread-local");
            assertThat(Banks.account(context)).isEqualTo(Banks.UNTOUCHED);
        });
    }

    @Test
    void suchACallerCanHaveAValueThatIsOnlyLogged() {
        Banks.with(Logging.class).run(context -> {
            SITE.set("eu");
            Banks.hold(context, 30).get();
            assertThat(Banks.account(context)).isEqualTo(Banks.PAID);
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {Setting.class, SettingAttribute.class})
    void aConfirmCanSetItItself(Class<?> participant) {
        Banks.with(Shop.class, participant).run(context -> {
            Attributes.select("eu");
            assertThatThrownBy(() -> order(context)).as("the assignment may be partial")
                    .hasMessageContaining("thread-locals=ignore");
            Banks.hold(context, 30).get();
            assertThat(Banks.account(context)).isEqualTo(Banks.PAID);
        });
    }

    @Test
    void theCheckCanBeDisabled() {
        Banks.with(Shop.class, Reading.class).withPropertyValues("holdfast.branches.money.thread-locals=ignore")
                .run(context -> {
                    order(context);
                    assertThat(Banks.account(context)).isEqualTo("70/30/0");
                });
    }

    static class Announcing extends Banks.Bank {
        private final ApplicationContext events;

        Announcing(DataSource db, ApplicationContext events) {
            super(db);
            this.events = events;
        }

        @Override
        public void take(int amount) {
            events.publishEvent("taken");
        }
    }

    static class Listening {
        @TransactionalEventListener
        public void on(CharSequence event) {
            assertThat(SITE.get()).isNotNull();
        }
    }

    @Test
    void theListenersAndEntityHooksThatAConfirmMayReachCount() {
        Banks.with(Shop.class, Announcing.class, Listening.class)
                .run(context -> assertThatThrownBy(() -> order(context))
                        .hasMessageContaining("CallerThreadLocalsTest.SITE"));
        Banks.with(Shop.class, Banks.Bank.class).withInitializer(context -> AutoConfigurationPackages
                .register((BeanDefinitionRegistry) context, SitePrefix.class.getPackageName())).run(context -> {
                    SitePrefix.SITE.set("eu");
                    assertThatThrownBy(() -> order(context)).hasMessageContaining("SitePrefix.SITE");
                    SitePrefix.SITE.remove();
                    OwnerFill.USER.set("clerk");
                    assertThatThrownBy(() -> order(context)).hasMessageContaining("OwnerFill.USER");
                });
    }

    static class ByTimeZone extends Banks.Bank {
        ByTimeZone(DataSource db) {
            super(db);
        }

        @Override
        public void take(int amount) {
            super.take(amount + LocaleContextHolder.getTimeZone().getRawOffset());
        }
    }

    @Test
    void anyAuditorAndTheTimeZoneCount() {
        Banks.with(Shop.class, Banks.Bank.class, Auditing.class).run(context -> assertThatThrownBy(() -> order(context))
                .hasMessageContaining("CallerThreadLocalsTest.SITE"));

        LocaleContextHolder.setTimeZone(TimeZone.getTimeZone("GMT+09:17"));
        Banks.with(Shop.class, ByTimeZone.class)
                .run(context -> assertThatThrownBy(() -> order(context)).hasMessageContaining("LocaleContextHolder"));
    }

    @Test
    void aValueThatIsSetAfterTheTryCounts() {
        Banks.with(Shop.class, Reading.class).run(context -> {
            assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
                context.getBean(Banks.Money.class).hold(30);
                SITE.set("eu");
            })).hasMessageContaining("CallerThreadLocalsTest.SITE");
            assertThat(Banks.account(context)).isEqualTo(Banks.UNTOUCHED);
        });
    }

    @Scope(scopeName = "request", proxyMode = ScopedProxyMode.TARGET_CLASS)
    static class Customer {
        public int discount() {
            return 1;
        }
    }

    static class ByScopedBean extends Banks.Bank {
        private final Customer customer;

        ByScopedBean(DataSource db, Customer customer) {
            super(db);
            this.customer = customer;
        }

        @Override
        public void take(int amount) {
            super.take(amount - customer.discount());
        }
    }

    @Test
    void aRequestScopedBeanCounts() {
        RequestContextHolder.setRequestAttributes(new ServletRequestAttributes(new MockHttpServletRequest()));
        Banks.with(Shop.class, Customer.class, ByScopedBean.class)
                .withInitializer(context -> context.getBeanFactory().registerScope("request", new RequestScope()))
                .run(context -> assertThatThrownBy(() -> order(context)).hasMessageContaining("the scoped bean"));
    }

    static class ByLogContext extends Banks.Bank {
        ByLogContext(DataSource db) {
            super(db);
        }

        @Override
        public void take(int amount) {
            super.take(MDC.get("user") == null ? amount : 0);
        }
    }

    @Test
    void theGidInTheLogContextDoesNotCount() {
        Banks.with(Shop.class, ByLogContext.class).run(context -> {
            order(context);
            assertThat(Banks.account(context)).isEqualTo(Banks.PAID);
        });
    }
}
