package io.holdfast.test;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;

/** Connects the Spring context of a {@link HoldfastTest} to the test coordinator. Registered automatically. */
public final class TestCoordinatorCustomizerFactory implements ContextCustomizerFactory {

    /** Called by the Spring TestContext framework. */
    public TestCoordinatorCustomizerFactory() {
    }

    @Override
    public @Nullable ContextCustomizer createContextCustomizer(Class<?> testClass,
            List<ContextConfigurationAttributes> attributes) {
        return TestContextAnnotationUtils.hasAnnotation(testClass, HoldfastTest.class) ? new Customizer() : null;
    }

    /** Equal to every other one, so that test classes share an application. */
    private record Customizer() implements ContextCustomizer {
        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration merged) {
            context.getEnvironment().getPropertySources().addFirst(
                    new MapPropertySource("holdfast-test", Map.of("holdfast.server", TestLinkProvider.SERVER)));
        }
    }
}
