package io.holdfast.agent.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class DeclaredTypesTest {

    record Box<T>(T content) {}

    interface Pricing {
        void charge(Set<Long> ids, Map<Long, List<Long>> groups, Box<Long> box);
    }

    private static boolean admits(int parameter, Object argument) throws Exception {
        Object proxy = Proxy.newProxyInstance(Pricing.class.getClassLoader(), new Class<?>[]{Pricing.class},
                (self, method, arguments) -> null);
        Method erased = proxy.getClass().getMethod("charge", Set.class, Map.class, Box.class);
        return DeclaredTypes.admit(proxy, erased, parameter, argument);
    }

    @Test
    void typeArgumentsCountBehindAProxy() throws Exception {
        assertThat(List.of(admits(0, Set.of(1L)), admits(1, Map.of(1L, List.of(1L))), admits(2, new Box<>(1L))))
                .containsOnly(true);
        assertThat(List.of(admits(0, Set.of(1)), admits(1, Map.of("1", List.of())), admits(1, Map.of(1L, List.of(1))),
                admits(2, new Box<>(1)))).containsOnly(false);
    }

    @Test
    void conversionKeepsTheClassOfAnUntypedScalar() {
        assertThat(Equivalence.CONVERTED.holds(List.of(1L), Set.of(1L))).isTrue();
        assertThat(Equivalence.CONVERTED.holds(List.of(1), new long[]{1})).isTrue();
        assertThat(Equivalence.CONVERTED.holds(List.of(1L), Set.of(1))).isFalse();
        assertThat(Equivalence.CONVERTED.holds(new Box<>(1L), Map.of("content", 1))).isFalse();
        assertThat(Equivalence.CONVERTED.holds(Map.of("content", 1L), new Box<>(1))).isFalse();
    }
}
