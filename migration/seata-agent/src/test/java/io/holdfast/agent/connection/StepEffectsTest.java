package io.holdfast.agent.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.agent.handoff.OutboundStep;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StepEffectsTest {

    private static Set<String> keys(int count) {
        return IntStream.range(0, count).mapToObj(i -> "key " + i).collect(Collectors.toSet());
    }

    @Test
    void retryMustRepeatOnlyTheKeysWithinTheCapacity() {
        StepEffects effects = new StepEffects();
        IntStream.range(0, 2 * StepEffects.CAPACITY).forEach(i -> effects.addKey("key " + i));
        StepDeclaration action = StepDeclaration.ofSagaAction("debit");
        OutboundStep attempt = OutboundStep.begin(null);
        attempt.end();

        assertThat(effects.objectionToRetry(action, keys(StepEffects.CAPACITY), attempt)).isEmpty();
        assertThat(effects.objectionToRetry(action, keys(StepEffects.CAPACITY - 1), attempt)).isPresent();
    }
}
