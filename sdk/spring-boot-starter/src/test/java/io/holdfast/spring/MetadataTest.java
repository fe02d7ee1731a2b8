package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.client.Holdfast;
import io.holdfast.spring.internal.settings.CheckSwitches;
import io.holdfast.spring.internal.settings.Feature;
import io.holdfast.spring.internal.settings.HoldfastSettings;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** IDEs complete and explain every property. */
class MetadataTest {

    private static final Set<String> ONLY_IN_SPRING = Set.of(HoldfastSettings.HTTP_PATH, HoldfastSettings.HTTP_TOKEN,
            CheckSwitches.SETTING, Feature.HOLDFAST.property(), Feature.PROBLEM_DETAILS.property());

    @Test
    void eachPropertyIsExplainedOnce() throws IOException {
        JsonNode metadata;
        try (InputStream file = Objects.requireNonNull(HoldfastSettings.class
                .getResourceAsStream("/META-INF/spring-configuration-metadata.json"))) {
            metadata = JsonMapper.shared().readTree(file);
        }
        assertThat(metadata.get("properties").valueStream().map(property -> property.get("name").asString())
                .filter(name -> name.startsWith("holdfast."))).containsExactlyInAnyOrderElementsOf(known());
        assertThat(metadata.get("properties").valueStream())
                .allSatisfy(property -> assertThat(property.get("description").asString()).endsWith("."));
    }

    /** The client names all settings when it meets another one. */
    private static Set<String> known() {
        Throwable refusal = catchThrowable(() -> Holdfast.connect(Map.of("holdfast.unknown", "")));
        String allowed = String.valueOf(refusal.getMessage()).replaceFirst(".*allowed: ", "");
        Set<String> names = Pattern.compile("holdfast\\.[a-z.]*[a-z]").matcher(allowed).results()
                .map(MatchResult::group)
                .collect(Collectors.toCollection(TreeSet::new));
        names.addAll(ONLY_IN_SPRING);
        return names;
    }
}
