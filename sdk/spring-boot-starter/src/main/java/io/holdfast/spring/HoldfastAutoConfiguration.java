package io.holdfast.spring;

import io.holdfast.api.OngoingException;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Messages;
import io.holdfast.client.TenantSource;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.client.internal.framework.Surroundings;
import io.holdfast.spring.internal.caller.EagerMessages;
import io.holdfast.spring.internal.caller.GlobalTransactions;
import io.holdfast.spring.internal.caller.SpringSurroundings;
import io.holdfast.spring.internal.caller.TenantSurroundings;
import io.holdfast.spring.internal.caller.TransactionSurroundings;
import io.holdfast.spring.internal.check.DeclarationChecks;
import io.holdfast.spring.internal.guard.GuardedDataSources;
import io.holdfast.spring.internal.guard.GuardedPoolMetadata;
import io.holdfast.spring.internal.participant.ClientBean;
import io.holdfast.spring.internal.participant.ClientUsage;
import io.holdfast.spring.internal.participant.EagerParticipants;
import io.holdfast.spring.internal.participant.FinalParticipants;
import io.holdfast.spring.internal.participant.OutcomeListeners;
import io.holdfast.spring.internal.participant.ParticipantBeans;
import io.holdfast.spring.internal.participant.ParticipantCalls;
import io.holdfast.spring.internal.participant.ParticipantFences;
import io.holdfast.spring.internal.settings.CheckSwitches;
import io.holdfast.spring.internal.settings.ConditionalOnFeature;
import io.holdfast.spring.internal.settings.ConnectionPools;
import io.holdfast.spring.internal.settings.Feature;
import io.holdfast.spring.internal.settings.HoldfastSettings;
import io.holdfast.spring.internal.settings.Library;
import io.holdfast.spring.internal.settings.SetupProblems;
import io.holdfast.spring.internal.settings.Usage;
import io.holdfast.spring.internal.transaction.ForeignTransactions;
import io.holdfast.spring.internal.transaction.IgnoredKafkaSends;
import io.holdfast.spring.internal.transaction.ObservedManagers;
import io.holdfast.spring.internal.transaction.TransactionalListeners;
import java.util.Map;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.jdbc.metadata.DataSourcePoolMetadataProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.env.Environment;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.NoRollbackRuleAttribute;

/**
 * Auto-configuration for the {@link Holdfast} client. Registers beans that implement a {@code @Branch} interface as participants, and runs
 * {@code @GlobalTransaction} methods in a global transaction. Set {@code holdfast.server} to the coordinator's URL, or to {@code embedded}.
 *
 * <pre>
 * &#64;Service
 * class Orders {
 *     private final Stock stock;
 *
 *     Orders(Stock stock) {
 *         this.stock = stock;
 *     }
 *
 *     &#64;GlobalTransaction
 *     public void order(String item) {
 *         stock.reserve(item);
 *     }
 * }
 * </pre>
 *
 * An application can declare its own {@link Holdfast} bean, provided that it is created with {@code Holdfast.connect}.
 */
@AutoConfiguration(afterName = {
        "org.springframework.boot.autoconfigure.jdbc.DataSourceTransactionManagerAutoConfiguration",
        "org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration",
        "org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration",
        "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration"})
@ConditionalOnFeature(Feature.HOLDFAST)
public class HoldfastAutoConfiguration {

    /** An application that only calls branches may have no database, and then no transactions of Spring. */
    private static Surroundings surroundings(ObjectProvider<TenantSource> tenants,
            ConfigurableListableBeanFactory beans) {
        if (Library.JDBC.isPresent()) {
            return new SpringSurroundings(tenants, beans);
        }
        return Library.TRANSACTIONS.isPresent()
                ? new TransactionSurroundings(tenants)
                : new TenantSurroundings(tenants);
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
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static SetupProblems holdfastSetupProblems() {
        return new SetupProblems();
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
            ObjectProvider<ParticipantFences> fences, SetupProblems problems) {
        return new ParticipantBeans(client, fences, problems);
    }

    @Bean
    @Lazy(false)
    static OutcomeListeners holdfastOutcomeListeners(ConfigurableListableBeanFactory beans) {
        return new OutcomeListeners(beans);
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
    static InstantiationAwareBeanPostProcessor holdfastChecks(Environment environment, ListableBeanFactory beans,
            SetupProblems problems) {
        String setting = environment.getProperty(CheckSwitches.SETTING, "").strip();
        return DeclarationChecks.arePossible(setting)
                ? new DeclarationChecks(setting, beans, problems)
                : new InstantiationAwareBeanPostProcessor() {
                };
    }

    @Bean
    static GlobalTransactions holdfastGlobalTransactions(ObjectProvider<Holdfast> client, SetupProblems problems) {
        return new GlobalTransactions(client, problems);
    }

    @Bean
    ClientUsage holdfastUsage(ObjectProvider<Holdfast> client, Environment environment, ParticipantFences fences,
            ListableBeanFactory beans) {
        return new ClientUsage(ClientBean.resolve(client), Usage.isDeclared(environment, beans), fences);
    }

    @Bean
    ParticipantCalls holdfastCalls(ObjectProvider<Holdfast> client, ParticipantFences fences, HoldfastSettings settings,
            ListableBeanFactory beans) {
        return new ParticipantCalls(ClientBean.resolve(client), fences, settings, beans);
    }

    /** Where the application has transactions of Spring. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(AnnotationTransactionAttributeSource.class)
    @Conditional(Usage.class)
    static class WithTransactions {

        @Bean
        @ConditionalOnClass(name = IgnoredKafkaSends.TEMPLATE)
        static BeanPostProcessor holdfastIgnoredKafkaSends() {
            return new IgnoredKafkaSends();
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

    /** Where it has a SQL database. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.jdbc.core.JdbcTemplate")
    @Conditional(Usage.class)
    static class WithJdbc {

        @Bean
        static GuardedDataSources holdfastGuardedDataSources(ConfigurableListableBeanFactory beans) {
            return new GuardedDataSources(beans, ForeignTransactions::isOpen);
        }

        @Bean
        static ObservedManagers holdfastObservedManagers() {
            return new ObservedManagers();
        }

        @Bean
        @Lazy
        @ConditionalOnMissingBean
        Messages holdfastMessages(ObjectProvider<Holdfast> client, ParticipantFences fences) {
            return fences.commitCheck(ClientBean.resolve(client));
        }

        @Bean
        EagerMessages holdfastEagerMessages(ListableBeanFactory beans) {
            return new EagerMessages(beans);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = {"org.springframework.jdbc.core.JdbcTemplate",
            "org.springframework.boot.jdbc.metadata.DataSourcePoolMetadataProvider"})
    @Conditional(Usage.class)
    static class WithPoolMetadata {

        @Bean
        GuardedPoolMetadata holdfastPoolMetadata(ObjectProvider<DataSourcePoolMetadataProvider> providers) {
            return new GuardedPoolMetadata(providers);
        }
    }

    /** Where messages can belong to database transactions. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = {"org.springframework.jdbc.datasource.DataSourceUtils",
            "org.springframework.transaction.support.TransactionSynchronizationManager"})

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
