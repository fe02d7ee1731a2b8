package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.spring.internal.diagnostics.ObservationTracer;
import io.holdfast.spring.internal.settings.ConditionalOnFeature;
import io.holdfast.spring.internal.settings.Feature;
import io.holdfast.spring.internal.web.TraceHeaders;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.tracing.Tracer;
import io.micrometer.tracing.propagation.Propagator;
import jakarta.servlet.Filter;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication.Type;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;

/** Auto-configuration that records transactions with Micrometer Tracing and forwards the trace headers of servlet requests. */
@AutoConfiguration(after = HoldfastAutoConfiguration.class)
@ConditionalOnFeature(Feature.HOLDFAST)
public class TracingAutoConfiguration {

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "io.micrometer.tracing.Tracer")
    static class Observations {

        /** Actuator always provides a registry. Requiring a tracer keeps the cost away from applications that do not trace. */
        @Bean
        SmartInitializingSingleton holdfastObservations(ObjectProvider<Holdfast> clients,
                ObjectProvider<ObservationRegistry> registries, ObjectProvider<Tracer> tracers,
                ObjectProvider<Propagator> propagators) {
            return () -> {
                ObservationRegistry registry = registries.getIfUnique(() -> ObservationRegistry.NOOP);
                Tracer tracer = tracers.getIfUnique(() -> Tracer.NOOP);
                if (!registry.isNoop() && !tracer.equals(Tracer.NOOP)
                        && clients.getIfUnique() instanceof ClientRuntime client) {
                    client.useTracer(
                            new ObservationTracer(registry, tracer, propagators.getIfUnique(() -> Propagator.NOOP)));
                }
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnWebApplication(type = Type.SERVLET)
    static class IncomingHeaders {

        /** After Spring's observation filter, whose MDC entries take precedence. */
        private static final int ORDER = Ordered.HIGHEST_PRECEDENCE + 50;

        @Bean
        FilterRegistrationBean<Filter> holdfastTraceHeaders() {
            FilterRegistrationBean<Filter> filter = new FilterRegistrationBean<>(new TraceHeaders());
            filter.setOrder(ORDER);
            return filter;
        }
    }
}
