package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import io.holdfast.spring.internal.diagnostics.HoldfastEndpoint;
import io.holdfast.spring.internal.participant.ClientBean;
import io.holdfast.spring.internal.participant.ParticipantFences;
import io.holdfast.spring.internal.settings.ConditionalOnFeature;
import io.holdfast.spring.internal.settings.Feature;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;

/**
 * Auto-configuration for the {@code holdfast} Actuator endpoint. To expose it over HTTP:
 *
 * <pre>{@code
 * management.endpoints.web.exposure.include=health,holdfast
 * }</pre>
 */
@AutoConfiguration(after = HoldfastAutoConfiguration.class)
@ConditionalOnClass(name = "org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint")
@ConditionalOnFeature(Feature.HOLDFAST)
public class EndpointAutoConfiguration {

    @Bean
    @ConditionalOnAvailableEndpoint
    HoldfastEndpoint holdfastEndpoint(ObjectProvider<Holdfast> client, ParticipantFences fences) {
        return new HoldfastEndpoint(ClientBean.resolve(client), fences);
    }
}
