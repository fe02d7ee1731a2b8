package io.holdfast.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.admission.tenant.UnfinishedCounts;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.ForwardingCoordinator;
import io.holdfast.engine.UnfinishedListener;
import io.holdfast.testkit.server.RecordingCoordinator;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CurrentEngineTest {

    private final List<UnfinishedListener> registered = new ArrayList<>();

    @Test
    void everyEngineGetsTheLatestListener() {
        UnfinishedListener first = new UnfinishedCounts().listener(Set.of());
        UnfinishedListener second = new UnfinishedCounts().listener(Set.of("acme"));
        CurrentEngine current = new CurrentEngine();

        current.reportUnfinishedTo(first);
        current.set(engine());
        current.reportUnfinishedTo(second);
        current.set(null);
        current.set(engine());

        assertThat(registered).containsExactly(first, second, second);
    }

    private Coordinator engine() {
        return new ForwardingCoordinator(new RecordingCoordinator()) {
            @Override
            public void reportUnfinishedTo(UnfinishedListener listener) {
                registered.add(listener);
            }
        };
    }
}
