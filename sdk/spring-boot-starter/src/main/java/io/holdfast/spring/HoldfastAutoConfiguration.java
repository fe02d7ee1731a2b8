package io.holdfast.spring;

import io.holdfast.api.OngoingException;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Messages;
import io.holdfast.client.TenantSource;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.client.internal.Surroundings;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.Ordered;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.NoRollbackRuleAttribute;

/** Connects the application with its coordinator, and its participants with both. */
@AutoConfiguration(afterName = {
        "org.springframework.boot.autoconfigure.jdbc.DataSourceTransactionManagerAutoConfiguration",
        "org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration",
        "org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration",
        "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration"})
public class HoldfastAutoConfiguration {

    /** An application that only calls branches may have no database, and then no transactions of Spring. */
    private static Surroundings surroundings(ObjectProvider<TenantSource> tenants,
            ConfigurableListableBeanFactory beans) {
        return Library.TRANSACTIONS.isPresent()
                ? new SpringSurroundings(tenants, beans)
                : new Surroundings() {
                    @Override
                    public @Nullable String tenant() {
                        return tenantOf(tenants);
                    }
                };
    }

    static @Nullable String tenantOf(ObjectProvider<TenantSource> tenants) {
        TenantSource source = tenants.getIfAvailable();
        return source == null ? null : source.tenant();
    }

    /** The client behind the bean of type {@link Holdfast}, which may be one of the application. */
    static ClientRuntime client(ObjectProvider<Holdfast> holdfast) {
        Holdfast found = holdfast.getObject();
        if (found instanceof ClientRuntime client) {
            return client;
        }
        throw new IllegalStateException("the Holdfast bean has the unsupported type " + found.getClass().getName()
                + ". Create it with Holdfast.connect, or remove it");
    }

    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean(Holdfast.class)
    ClientRuntime holdfast(HoldfastSettings settings, ConfigurableListableBeanFactory beans,
            ObjectProvider<TenantSource> tenants) {
        Map<String, String> known = settings.forClient();
        if (Library.hasClass("org.springframework.boot.jdbc.metadata.DataSourcePoolMetadataProvider")) {
            ConnectionPools.slots(beans).ifPresent(slots -> known.putIfAbsent("holdfast.slots", String.valueOf(slots)));
        }
        return ClientRuntime.connect(known, surroundings(tenants, beans));
    }

    @Bean
    HoldfastSettings holdfastSettings(Environment environment) {
        return HoldfastSettings.of(environment);
    }

    @Bean
    ParticipantFences holdfastFences(HoldfastSettings settings, ListableBeanFactory beans) {
        return new ParticipantFences(settings, beans);
    }

    /** The exact type tells Spring the order before the bean exists; else beans that others ask for early would be left out. */
    @Bean
    static ParticipantBeans holdfastParticipants(ObjectProvider<Holdfast> client,
            ObjectProvider<ParticipantFences> fences) {
        return new ParticipantBeans(client, fences);
    }

    @Bean
    static FinalParticipants holdfastFinalParticipants() {
        return new FinalParticipants();
    }

    @Bean
    static EagerParticipants holdfastEagerParticipants() {
        return new EagerParticipants();
    }

    /** Does nothing where it cannot. */
    @Bean
    static InstantiationAwareBeanPostProcessor holdfastChecks(Environment environment) {
        String setting = environment.getProperty(DeclarationChecks.SETTING, "").strip();
        return DeclarationChecks.arePossible(setting)
                ? new DeclarationChecks(setting)
                : new InstantiationAwareBeanPostProcessor() {
                };
    }

    @Bean
    static GlobalTransactions holdfastGlobalTransactions(ObjectProvider<Holdfast> client) {
        return new GlobalTransactions(client);
    }

    @Bean
    ParticipantCalls holdfastCalls(ObjectProvider<Holdfast> client, ParticipantFences fences, HoldfastSettings settings,
            ListableBeanFactory beans) {
        return new ParticipantCalls(client(client), fences, settings, beans);
    }

    /** Where the application has database transactions. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(AnnotationTransactionAttributeSource.class)
    static class DatabaseTransactions {

        @Bean
        static TransactionGuard holdfastTransactionGuard() {
            return new TransactionGuard();
        }

        @Bean
        static BeanFactoryPostProcessor holdfastCalledTransactions() {
            return beans -> CalledTransactions.Adapter.register();
        }

        @Bean
        static SmartInitializingSingleton holdfastJoiningIsolationCheck(ListableBeanFactory beans) {
            return () -> JoiningIsolationCheck.install(beans);
        }

        @Bean
        static SpringCaches holdfastSpringCaches(ListableBeanFactory beans) {
            return new SpringCaches(beans);
        }

        @Bean
        static TransactionalListeners holdfastTransactionalListeners() {
            return new TransactionalListeners();
        }

        /** A participant may be {@code @Transactional} too: what it wrote before an OngoingException stays. */
        @Bean
        static KeepsNotes holdfastKeepsNotes() {
            return new KeepsNotes();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = {"org.springframework.orm.jpa.EntityManagerHolder", "org.hibernate.Session"})
    static class Entities {

        @Bean
        static BeanPostProcessor holdfastStatementsOfHibernate(Environment environment) {
            return new StatementsOfHibernate(ChecksBodyWrites.isOn(environment));
        }

        @Bean
        static RepositoriesBetweenSteps holdfastRepositoriesBetweenSteps() {
            return new RepositoriesBetweenSteps();
        }

        @Bean
        static EntityChecks holdfastEntityChecks(BeanFactory beans) {
            return new EntityChecks(code -> DeclarationChecks.isOn(beans, code));
        }
    }

    /** Where a statement can run without a database transaction. */
    @Configuration(proxyBeanMethods = false)
    @Conditional(ChecksBodyWrites.class)
    static class Statements {

        @Bean
        @ConditionalOnClass(name = "org.springframework.jdbc.core.JdbcTemplate")
        static BeanPostProcessor holdfastBodyWritesOfJdbc() {
            return new BodyWritesOfJdbc();
        }

        @Bean
        @ConditionalOnClass(name = "org.apache.ibatis.plugin.Interceptor")
        static BeanPostProcessor holdfastBodyWritesOfMyBatis() {
            return new BodyWritesOfMyBatis();
        }

        @Bean
        @ConditionalOnClass(name = "org.jooq.DSLContext")
        static BeanPostProcessor holdfastBodyWritesOfJooq() {
            return new BodyWritesOfJooq();
        }
    }

    static final class ChecksBodyWrites implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return isOn(context.getEnvironment());
        }

        static boolean isOn(Environment environment) {
            String off = environment.getProperty(DeclarationChecks.SETTING, "").strip();
            return !off.equals("off") && !off.contains(BodyWrites.CODE);
        }
    }

    /** Where messages can belong to database transactions. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = {"org.springframework.jdbc.datasource.DataSourceUtils",
            "org.springframework.transaction.support.TransactionSynchronizationManager"})
    static class DatabaseMessages {

        /** It exists if another bean asks for it. Then the coordinator can ask this application from its start on. */
        @Bean
        @Lazy
        @ConditionalOnMissingBean
        Messages holdfastMessages(ObjectProvider<Holdfast> client, ParticipantFences fences) {
            return fences.messages(client(client));
        }

        @Bean
        EagerMessages holdfastEagerMessages(ListableBeanFactory beans) {
            return new EagerMessages(beans);
        }
    }

    static final class KeepsNotes implements BeanPostProcessor, PriorityOrdered {
        @Override
        public int getOrder() {
            return Ordered.HIGHEST_PRECEDENCE;
        }

        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            if (bean instanceof AnnotationTransactionAttributeSource source) {
                source.addDefaultRollbackRule(new NoRollbackRuleAttribute(OngoingException.class));
            }
            return bean;
        }
    }
}
