package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import io.holdfast.spring.internal.participant.ClientBean;
import io.holdfast.spring.internal.participant.ParticipantCalls;
import io.holdfast.spring.internal.settings.ConditionalOnFeature;
import io.holdfast.spring.internal.settings.Feature;
import io.holdfast.spring.internal.settings.HoldfastSettings;
import io.holdfast.spring.internal.web.HttpAccess;
import io.holdfast.spring.internal.web.HttpParticipants;
import jakarta.servlet.Filter;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication.Type;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;

/**
 * Auto-configuration that exposes the participants of a servlet application to callers in other languages. To enable it:
 *
 * <pre>{@code
 * holdfast.http.path=/holdfast
 * holdfast.http.token=${PARTICIPANT_TOKEN}
 * }</pre>
 */
@AutoConfiguration(after = HoldfastAutoConfiguration.class)
@ConditionalOnWebApplication(type = Type.SERVLET)
@ConditionalOnProperty(HoldfastSettings.HTTP_PATH)
@ConditionalOnFeature(Feature.HOLDFAST)
public class HttpAutoConfiguration {

    /** Before Spring Security, which knows nothing of the token, and after the filters that measure and decode requests. */
    static final int ORDER = Ordered.HIGHEST_PRECEDENCE + 100;

    @Bean(ParticipantCalls.HTTP_FILTER)
    FilterRegistrationBean<Filter> holdfastHttpParticipants(ObjectProvider<Holdfast> client,
            HoldfastSettings settings) {
        String path = settings.get(HoldfastSettings.HTTP_PATH);
        FilterRegistrationBean<Filter> filter = new FilterRegistrationBean<>(
                new HttpParticipants(ClientBean.resolve(client), path,
                        new HttpAccess(settings.get(HoldfastSettings.HTTP_TOKEN))));
        filter.addUrlPatterns(path + "/*");
        filter.setOrder(ORDER);
        return filter;
    }
}
