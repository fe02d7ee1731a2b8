package io.holdfast.spring;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.util.ClassUtils;

/** Applications of tests. */
final class Applications {

    private Applications() {
    }

    /** The auto-configurations that the starter registers. */
    static Class<?>[] starter() {
        return ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                .filter(name -> name.startsWith("io.holdfast.")).map(name -> ClassUtils.resolveClassName(name, null))
                .toArray(Class<?>[]::new);
    }

    /** One with these auto-configurations and without the properties of the build, of which some begin with holdfast too. */
    static ApplicationContextRunner with(Class<?>... autoConfigurations) {
        return new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(autoConfigurations))
                .withInitializer(context -> context.getEnvironment().getPropertySources()
                        .remove(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME));
    }
}
