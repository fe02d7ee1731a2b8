package io.holdfast.tests.generated;

import com.zaxxer.hikari.HikariDataSource;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Message;
import io.holdfast.client.Messages;
import io.holdfast.client.TenantSource;
import io.holdfast.fence.Fence;
import java.sql.Connection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.sql.DataSource;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.Configurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;

/** A service with the Spring Boot starter, {@code JdbcTemplate} and Spring's transaction manager. */
final class SpringApplication implements Application {

    private static final String DTM_FENCE = "barrierFence";

    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    private final List<HikariDataSource> pools;

    SpringApplication(Deployment deployment, Service service) {
        pools = service.databases().stream().map(deployment.databases()::pool).toList();
        DataSource database = service == Service.TENANTS
                ? Tenants.routing(pools.getFirst(), pools.getLast())
                : pools.getFirst();

        Map<String, Object> properties = new HashMap<>(deployment.settings(service));
        // The contracts inherit their annotated methods.
        properties.put("holdfast.checks", "C20,P18");
        properties.put("holdfast.fence.create", "always");
        properties.put("holdfast.branches.messages.fence", "local");
        context.registerBean("dataSource", DataSource.class, () -> database);
        context.registerBean("transactionManager", JdbcTransactionManager.class,
                () -> new InterceptedCommits(dataSource()));
        context.registerBean(JdbcTemplate.class, () -> new JdbcTemplate(dataSource()));
        context.registerBean(DTM_FENCE, Fence.class, () -> Fence.dtm(dataSource(), Databases.FENCES));
        if (service == Service.TENANTS) {
            context.registerBean(TenantSource.class, Tenants::new);
        }
        Business business = new Business(deployment, this);
        for (Kind kind : Kind.BRANCHES) {
            String branch = Contracts.name(service, kind);
            properties.put("holdfast.branches." + branch + ".fence",
                    kind.fence().equals("dtm") ? DTM_FENCE : kind.fence());
            register(branch, Contracts.of(service, kind), business);
        }
        // Some system properties of the build begin with "holdfast." too.
        context.getEnvironment().getPropertySources().replace(
                StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME,
                new MapPropertySource("application", properties));
        context.register(Beans.class, TransactionalCaller.Methods.class);
        context.register(starter());
        context.refresh();
    }

    /** Looked up for each use, because calls can arrive before the constructor has returned. */
    private Beans beans() {
        return context.getBean(Beans.class);
    }

    private DataSource dataSource() {
        return context.getBean(DataSource.class);
    }

    /** Without Spring Boot's own auto-configurations, which would react to the whole class path of this module. */
    private static Class<?>[] starter() {
        return Configurations.getClasses(AutoConfigurations.of(ImportCandidates.load(AutoConfiguration.class, null)
                .getCandidates().stream().filter(name -> name.startsWith("io.holdfast."))
                .map(name -> ClassUtils.resolveClassName(name, null)).toArray(Class<?>[]::new)));
    }

    /** What application code has injected. */
    record Beans(Holdfast holdfast, Messages messages, JdbcTemplate jdbc, PlatformTransactionManager transactions) {}

    private <B> void register(String name, Class<B> contract, Business business) {
        context.registerBean(name, contract, () -> Contracts.participant(contract, business));
    }

    TransactionalCaller.Methods methods() {
        return context.getBean(TransactionalCaller.Methods.class);
    }

    TransactionTemplate template(Propagation propagation) {
        TransactionTemplate template = new TransactionTemplate(beans().transactions());
        template.setPropagationBehavior(propagation.value());
        return template;
    }

    static void beforeCommit(Runnable callback) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void beforeCommit(boolean isReadOnly) {
                callback.run();
            }
        });
    }

    static void afterCommit(Runnable callback) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                callback.run();
            }
        });
    }

    @Override
    public Holdfast holdfast() {
        return beans().holdfast();
    }

    @Override
    public Messages messages() {
        return beans().messages();
    }

    @Override
    public Object branch(Class<?> contract) {
        String name = Contracts.name(contract);
        return context.containsBean(name) ? context.getBean(name) : holdfast().branch(contract);
    }

    @Override
    public <T> T query(Work<T> work) {
        return Objects.requireNonNull(beans().jdbc().execute((ConnectionCallback<T>) work::on));
    }

    @Override
    public void inTransaction(Update update) {
        template(Propagation.REQUIRED).executeWithoutResult(status -> update(update));
    }

    @Override
    public String send(Message message, Connection transaction) {
        return message.send();
    }

    @Override
    public void crash() {
        pools.forEach(HikariDataSource::close);
    }

    @Override
    public void close() {
        context.close();
        crash();
    }
}
