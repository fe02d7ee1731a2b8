package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;

/** Metrics where the application has Micrometer. Spring Boot binds them to its registry. */
@AutoConfiguration(after = HoldfastAutoConfiguration.class)
@ConditionalOnClass(name = "io.micrometer.core.instrument.binder.MeterBinder")
public class MetricsAutoConfiguration {

    @Bean
    MeterBinder holdfastMetrics(ObjectProvider<Holdfast> client) {
        return registry -> HoldfastAutoConfiguration.client(client).watch(new TransactionMetrics(registry));
    }
}
