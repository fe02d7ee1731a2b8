package io.holdfast.delivery.scaling;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.settings.NamedToken;
import io.holdfast.admission.settings.Settings;
import io.holdfast.auth.Role;
import io.holdfast.delivery.ParticipantRouter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BranchMetricsTest {

    @Test
    void seriesAreBoundedAndReservedBranchesKeepTheirs() {
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        NamedToken token = new NamedToken("owner", Role.SERVICE, null, Set.of(), Set.of("stock"), null, List.of());
        LiveSettings settings = new LiveSettings(
                new Settings(Set.of(), Map.of("owner", token), List.of(), Map.of(), List.of(), null));
        ParticipantRouter pool = new ParticipantRouter((call, whenDone) -> {
        }, true);
        try (BranchMetrics metrics = new BranchMetrics(pool, settings, registry)) {
            metrics.refresh(IntStream.range(0, 5_000).boxed().collect(Collectors.toMap(i -> "b" + i, i -> 1)));
            assertThat(registry.get("holdfast.branch.slots").tag("branch", "stock").gauge().value()).isZero();
            metrics.refresh(Map.of("wallet", 7));

            assertThat(registry.getMeters()).hasSize(2 * BranchMetrics.MAX_BRANCHES);
            assertThat(registry.get("holdfast.branch.waiting").tag("branch", "wallet").gauge().value()).isEqualTo(7);
            assertThat(registry.get("holdfast.branch.waiting").tag("branch", "b0").gauge().value()).isZero();
        }
    }
}
