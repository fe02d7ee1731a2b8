package io.holdfast.spring;

import io.holdfast.client.Holdfast;
import io.holdfast.client.Outcome;
import java.util.Map;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.StandardEnvironment;

/** An application that only calls branches. {@link HoldfastAutoConfigurationTest} runs it without the classes that are optional. */
public final class Caller implements Runnable {

    /** All that the starter brings. */
    @ImportAutoConfiguration({HoldfastAutoConfiguration.class, EndpointAutoConfiguration.class,
            HealthAutoConfiguration.class, HttpAutoConfiguration.class, JoiningAutoConfiguration.class,
            MetricsAutoConfiguration.class, RedisFenceAutoConfiguration.class})
    static class Application {}

    /** For the test, which makes it by its name. */
    public Caller() {
    }

    @Override
    public void run() {
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            MutablePropertySources sources = context.getEnvironment().getPropertySources();
            // The build has properties that begin with holdfast too.
            sources.replace(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME,
                    new MapPropertySource("test", Map.of("holdfast.server", "embedded")));
            context.register(Application.class);
            context.refresh();
            Outcome<Void> outcome = context.getBean(Holdfast.class).tcc().run(() -> {
            });
            outcome.get();
        }
    }
}
