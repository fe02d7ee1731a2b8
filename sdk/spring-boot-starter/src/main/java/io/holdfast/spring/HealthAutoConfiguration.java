package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * The health {@code holdfast}: DOWN while no node of the coordinator takes requests. Spring Boot 4 has moved the types of health, so there is
 * one indicator for each, and only that whose types are there is loaded.
 */
@AutoConfiguration(after = HoldfastAutoConfiguration.class)
public class HealthAutoConfiguration {

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.actuate.health.HealthIndicator")
    @ConditionalOnEnabledHealthIndicator("holdfast")
    static class OfSpringBoot3 {

        @Bean
        org.springframework.boot.actuate.health.HealthIndicator holdfastHealthIndicator(
                ObjectProvider<Holdfast> client) {
            return () -> {
                CoordinatorHealth now = CoordinatorHealth.of(HoldfastAutoConfiguration.client(client));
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
                ObjectProvider<Holdfast> client) {
            return () -> {
                CoordinatorHealth now = CoordinatorHealth.of(HoldfastAutoConfiguration.client(client));
                return new org.springframework.boot.health.contributor.Health.Builder(now.isUp()
                        ? org.springframework.boot.health.contributor.Status.UP
                        : org.springframework.boot.health.contributor.Status.DOWN, now.nodes()).build();
            };
        }
    }
}
