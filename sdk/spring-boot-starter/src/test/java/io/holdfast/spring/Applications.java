package io.holdfast.spring;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.StandardEnvironment;

/** Applications of tests. */
final class Applications {

    private Applications() {
    }

    /** One with these auto-configurations and without the properties of the build, of which some begin with holdfast too. */
    static ApplicationContextRunner with(Class<?>... autoConfigurations) {
        return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(autoConfigurations))
                .withInitializer(context -> context.getEnvironment().getPropertySources()
                        .remove(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME));
    }
}
