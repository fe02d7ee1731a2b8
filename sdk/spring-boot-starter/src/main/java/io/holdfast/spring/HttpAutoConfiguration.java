package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import jakarta.servlet.Filter;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication.Type;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;

/** Serves participants over HTTP if {@code holdfast.http.path} says where. */
@AutoConfiguration(after = HoldfastAutoConfiguration.class)
@ConditionalOnWebApplication(type = Type.SERVLET)
@ConditionalOnProperty(HoldfastSettings.HTTP_PATH)
public class HttpAutoConfiguration {

    static final String PARTICIPANTS = "holdfastHttpParticipants";
    /** Before Spring Security, which knows nothing of the token, and after the filters that measure and decode requests. */
    private static final int ORDER = Ordered.HIGHEST_PRECEDENCE + 100;

    @Bean(PARTICIPANTS)
    FilterRegistrationBean<Filter> holdfastHttpParticipants(ObjectProvider<Holdfast> client,
            HoldfastSettings settings) {
        String path = settings.get(HoldfastSettings.HTTP_PATH);
        FilterRegistrationBean<Filter> filter = new FilterRegistrationBean<>(
                new HttpParticipants(HoldfastAutoConfiguration.client(client), path,
                        new HttpAccess(settings.get(HoldfastSettings.HTTP_TOKEN))));
        filter.addUrlPatterns(path + "/*");
        filter.setOrder(ORDER);
        return filter;
    }
}
