package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.spring.internal.participant.ProxiedParticipant;
import java.io.IOException;
import java.io.InputStream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.StandardEnvironment;

/** Devtools load the classes of the application apart from those of its libraries, so that they can load them again. */
class RestartedApplicationTest {

    /** Has its own copy of the application; everything else comes from its parent. */
    private static final class RestartLoader extends ClassLoader {

        RestartLoader() {
            super(RestartedApplicationTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.equals(Restarted.class.getName()) && !name.startsWith(Restarted.class.getName() + "$")) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? defined(name) : loaded;
        }

        private Class<?> defined(String name) throws ClassNotFoundException {
            try (InputStream code = getResourceAsStream(name.replace('.', '/') + ".class")) {
                if (code == null) {
                    throw new ClassNotFoundException(name);
                }
                byte[] bytes = code.readAllBytes();
                return defineClass(name, bytes, 0, bytes.length);
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
    }

    @Test
    void itsParticipantsGetTheirStandIns() throws Exception {
        ClassLoader loader = new RestartLoader();
        Class<?> contract = loader.loadClass(Restarted.Tea.class.getName());

        new ApplicationContextRunner().withClassLoader(loader)
                .withConfiguration(AutoConfigurations.of(HoldfastAutoConfiguration.class))
                // The build has properties that begin with holdfast too.
                .withInitializer(context -> context.getEnvironment().getPropertySources()
                        .remove(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME))
                .withPropertyValues("holdfast.server=embedded", "holdfast.branches.tea.fence=none")
                .withUserConfiguration(loader.loadClass(Restarted.class.getName())).run(context -> {
                    assertThat(context).hasNotFailed();
                    assertThat(context.getBean(contract)).isInstanceOf(ProxiedParticipant.class);
                });
    }
}
