package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;

/** The endpoint {@code holdfast} where the application has Actuator. */
@AutoConfiguration(after = HoldfastAutoConfiguration.class)
@ConditionalOnClass(name = "org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint")
public class EndpointAutoConfiguration {

    @Bean
    @ConditionalOnAvailableEndpoint
    HoldfastEndpoint holdfastEndpoint(ObjectProvider<Holdfast> client, ParticipantFences fences) {
        return new HoldfastEndpoint(HoldfastAutoConfiguration.client(client), fences);
    }
}
