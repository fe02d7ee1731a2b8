package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import io.holdfast.spring.internal.diagnostics.TransactionMetrics;
import io.holdfast.spring.internal.participant.ClientBean;
import io.holdfast.spring.internal.settings.ConditionalOnFeature;
import io.holdfast.spring.internal.settings.Feature;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;

/** Auto-configuration for the Micrometer timers {@code holdfast.transactions} and {@code holdfast.branch.calls}. */
@AutoConfiguration(after = HoldfastAutoConfiguration.class)
@ConditionalOnClass(name = "io.micrometer.core.instrument.binder.MeterBinder")
@ConditionalOnFeature(Feature.HOLDFAST)
public class MetricsAutoConfiguration {

    @Bean
    MeterBinder holdfastMetrics(ObjectProvider<Holdfast> client) {
        return registry -> ClientBean.resolve(client).watch(new TransactionMetrics(registry));
    }
}
