package io.holdfast.admission.settings;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Everything that can change without a restart. Immutable.
 *
 * @param tokens by name
 * @param participantLimits the maximum number of concurrent calls, by {@code HOST:PORT} or {@code branch:NAME}
 * @param jwt null if JWTs are not accepted
 */
public record Settings(Set<String> tenants, Map<String, NamedToken> tokens, List<FlowRule> flowRules,
        Map<String, Integer> participantLimits, List<ScheduleEntry> schedule, @Nullable JwtSettings jwt) {

    public static final Settings EMPTY = new Settings(Set.of(), Map.of(), List.of(), Map.of(), List.of(), null);

    public Settings {
        tenants = Set.copyOf(tenants);
        tokens = Map.copyOf(tokens);
        flowRules = List.copyOf(flowRules);
        participantLimits = Map.copyOf(participantLimits);
        schedule = List.copyOf(schedule);
    }
}
