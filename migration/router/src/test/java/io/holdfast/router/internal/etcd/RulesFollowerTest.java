package io.holdfast.router.internal.etcd;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonFactory;
import io.holdfast.api.Mode;
import io.holdfast.router.internal.AvailabilityCheck;
import io.holdfast.router.internal.journal.Database;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RulesFollowerTest {

    @Test
    void missingEtcdClientIsNamed() throws Exception {
        URL[] required = Stream.of(RulesFollower.class, Mode.class, JsonFactory.class)
                .map(type -> type.getProtectionDomain().getCodeSource().getLocation()).toArray(URL[]::new);
        try (URLClassLoader loader = new URLClassLoader(required, ClassLoader.getPlatformClassLoader())) {
            Method start = loader.loadClass(RulesFollower.class.getName()).getMethod("start", String.class,
                    String.class, loader.loadClass(Database.class.getName()),
                    loader.loadClass(AvailabilityCheck.class.getName()));

            assertThatThrownBy(() -> start.invoke(null, "etcd://127.0.0.1:1", "orders", null, null)).cause()
                    .isInstanceOf(IllegalArgumentException.class).hasMessageContaining("io.holdfast:holdfast-etcd");
        }
    }
}
