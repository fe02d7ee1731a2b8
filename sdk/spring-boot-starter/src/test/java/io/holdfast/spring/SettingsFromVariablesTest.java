package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.spring.internal.settings.HoldfastSettings;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

class SettingsFromVariablesTest {

    @Test
    void aVariableSelectsTheFenceOfABranchWithADash() {
        String variables = StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME;
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().replace(variables,
                new SystemEnvironmentPropertySource(variables,
                        Map.of("HOLDFAST_BRANCHES_CARDPAYMENT_FENCE", "intent")));
        assertThat(HoldfastSettings.of(environment).get(HoldfastSettings.fenceKey("card-payment"))).isEqualTo("intent");
    }
}
