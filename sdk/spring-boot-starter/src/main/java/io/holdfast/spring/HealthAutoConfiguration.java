package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import io.holdfast.spring.internal.diagnostics.CoordinatorHealth;
import io.holdfast.spring.internal.participant.ClientUsage;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Auto-configuration for the {@code holdfast} health indicator, which is DOWN while no coordinator node accepts requests. Supports the health
 * APIs of both Spring Boot 3 and 4. To disable it:
 *
 * <pre>{@code
 * management.health.holdfast.enabled=false
 * }</pre>
 */
@AutoConfiguration(after = HoldfastAutoConfiguration.class)
public class HealthAutoConfiguration {

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
    @ConditionalOnEnabledHealthIndicator("holdfast")
    static class OfSpringBoot3 {

        @Bean
        org.springframework.boot.actuate.health.HealthIndicator holdfastHealthIndicator(
                ObjectProvider<Holdfast> client, ObjectProvider<ClientUsage> usage) {
            return () -> {
                CoordinatorHealth now = CoordinatorHealth.of(client, usage);
                return new org.springframework.boot.actuate.health.Health.Builder(now.isUp()
                        ? org.springframework.boot.actuate.health.Status.UP
                        : org.springframework.boot.actuate.health.Status.DOWN, now.nodes()).build();
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.health.contributor.HealthIndicator")
    @org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator("holdfast")
    static class OfSpringBoot4 {

        @Bean
        org.springframework.boot.health.contributor.HealthIndicator holdfastHealthContributor(
                ObjectProvider<Holdfast> client, ObjectProvider<ClientUsage> usage) {
            return () -> {
                CoordinatorHealth now = CoordinatorHealth.of(client, usage);
                return new org.springframework.boot.health.contributor.Health.Builder(now.isUp()
                        ? org.springframework.boot.health.contributor.Status.UP
                        : org.springframework.boot.health.contributor.Status.DOWN, now.nodes()).build();
            };
        }
    }
}
