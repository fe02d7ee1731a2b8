package driver;

import java.util.Locale;
import org.apache.seata.saga.engine.config.DbStateMachineConfig;
import org.apache.seata.saga.engine.impl.ProcessCtrlStateMachineEngine;
import org.apache.seata.saga.rm.StateMachineEngineHolder;
import org.apache.seata.spring.annotation.GlobalTransactionScanner;
import org.springframework.beans.factory.support.BeanDefinitionBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.support.GenericApplicationContext;

/** Builds the Spring context of an application from the {@code driver.*} system properties. */
final class Wiring {

    private static final String GROUP = "default_tx_group";
    private static final String APPLICATION = System.getProperty("driver.application");

    private Wiring() {
    }

    static ApplicationContext start() throws ClassNotFoundException {
        GenericApplicationContext context = new GenericApplicationContext();
        Journal journal = new Journal(Databases.pool("orders"));
        if (System.getProperty("driver.actions") != null) {
            // Otherwise the first phase 2 call loads the JDBC driver, and can time out on a busy machine.
            journal.record("", "start");
        }
        context.getBeanFactory().registerSingleton("journal", journal);
        context.getBeanFactory().registerSingleton("databases", new Databases());
        context.registerBean(GlobalTransactionScanner.class, () -> new GlobalTransactionScanner(APPLICATION, GROUP));
        context.registerBean(Boundaries.class);
        for (String action : System.getProperty("driver.actions", "").split(",")) {
            if (!action.isEmpty()) {
                context.registerBeanDefinition(action.toLowerCase(Locale.ROOT),
                        BeanDefinitionBuilder.genericBeanDefinition(Class.forName("driver." + action + "$Bean"))
                                .addConstructorArgValue(journal).getBeanDefinition());
            }
        }
        String machines = System.getProperty("driver.machines");
        if (machines != null) {
            addStateMachines(context, machines);
        }
        context.refresh();
        if (machines != null) {
            new StateMachineEngineHolder().setStateMachineEngine(context.getBean(ProcessCtrlStateMachineEngine.class));
        }
        context.getBean(Databases.class).open(System.getProperty("driver.mode", "none"), "orders", "billing");
        return context;
    }

    /** Spring converts the values, whose types differ between versions. */
    private static void addStateMachines(GenericApplicationContext context, String location) {
        String timeoutMillis = System.getProperty("driver.machineTimeoutMillis");
        context.registerBeanDefinition("machines",
                BeanDefinitionBuilder.genericBeanDefinition(DbStateMachineConfig.class)
                        .addPropertyValue("dataSource", Databases.pool("orders"))
                        .addPropertyValue("resources", location)
                        .addPropertyValue("applicationId", APPLICATION).addPropertyValue("txServiceGroup", GROUP)
                        .addPropertyValue("transOperationTimeout", timeoutMillis)
                        .addPropertyValue("serviceInvokeTimeout", timeoutMillis).getBeanDefinition());
        context.registerBeanDefinition("engine",
                BeanDefinitionBuilder.genericBeanDefinition(ProcessCtrlStateMachineEngine.class)
                        .addPropertyReference("stateMachineConfig", "machines").getBeanDefinition());
    }
}
