package io.holdfast.spring.internal.check;

import java.util.List;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;

/** Warns if Seata's client is active too. It is no error, because an application uses both while it is being rewritten. */
public final class SeataClientCheck implements SmartInitializingSingleton {

    /** The bean that starts Seata's client, since and before 2.1. {@code seata.enabled=false} removes it. */
    private static final List<String> SCANNERS = List.of("org.apache.seata.spring.annotation.GlobalTransactionScanner",
            "io.seata.spring.annotation.GlobalTransactionScanner");

    private final ConfigurableListableBeanFactory beans;
    private final List<String> scanners;
    private final Consumer<String> warnings;

    public SeataClientCheck(ConfigurableListableBeanFactory beans) {
        this(beans, SCANNERS, LoggerFactory.getLogger(SeataClientCheck.class)::warn);
    }

    SeataClientCheck(ConfigurableListableBeanFactory beans, List<String> scanners, Consumer<String> warnings) {
        this.beans = beans;
        this.scanners = scanners;
        this.warnings = warnings;
    }

    @Override
    public void afterSingletonsInstantiated() {
        if (scanners.stream().anyMatch(this::hasBean)) {
            warnings.accept("Seata's client and Holdfast's starter are both active, and their transactions do not join"
                    + " each other. A @GlobalTransactional method does not roll back Holdfast's branches, and a"
                    + " @GlobalTransaction method does not roll back Seata's. Use only one of them in each business"
                    + " operation.");
        }
    }

    private boolean hasBean(String className) {
        ClassLoader loader = beans.getBeanClassLoader();
        return ClassUtils.isPresent(className, loader)
                && beans.getBeanNamesForType(ClassUtils.resolveClassName(className, loader), false, false).length > 0;
    }
}
