package io.holdfast.delivery.branch;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.admission.settings.NamedToken;
import io.holdfast.admission.settings.Settings;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.auth.Principal;
import io.holdfast.auth.Role;
import io.holdfast.core.Attributes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StreamPolicyTest {

    private final StreamPolicy policy = new StreamPolicy(new Settings(Set.of("acme", "zeta"),
            Map.of("stock", token("stock", null, "stock"), "acme", token("acme", "acme", "stock", "pay")), List.of(),
            Map.of(), List.of(), null));

    private static NamedToken token(String name, @Nullable String tenant, String... branches) {
        return new NamedToken(name, Role.SERVICE, tenant, Set.of(), Set.of(branches), null, List.of());
    }

    private static Principal principal(String name, Role role, @Nullable String tenant) {
        return new Principal(name, role, tenant, Set.of(), null, List.of(), null);
    }

    @ParameterizedTest
    @CsvSource({"SERVICE,,false,true", "WORKER,,true,false", "WORKER,acme,false,false", "VIEWER,,false,false",
            "OPERATOR,,false,true", "ADMIN,,true,true"})
    void roleDeterminesTheKindOfStream(Role role, @Nullable String tenant, boolean urls, boolean branches) {
        Principal principal = principal("other", role, tenant);

        assertThat(policy.refusal(principal, Set.of()) == null).isEqualTo(urls);
        assertThat(policy.refusal(principal, Set.of(new BranchAddress("free", ""))) == null).isEqualTo(branches);
    }

    @ParameterizedTest
    @CsvSource({"stock,,stock,g,true", "stock,,stock,zeta:g,true", "stock,,stock,acme:g,false",
            "acme,acme,stock,acme:g,true",
            "zeta,zeta,stock,zeta:g,false", "other,,pay,zeta:g,true", "other,,pay,acme:g,false",
            "zeta,zeta,free,zeta:g,false",
            "zeta,zeta,free,acme:g,false", "zeta,zeta,free,zeta2:g,false", "zeta,zeta,free,g,false",
            "root,,holdfast-commit,g,true",
            "other,,holdfast-commit,g,false"})
    void tenantAndReservationDetermineTheReceiver(String name, @Nullable String tenant, String branch, String gid,
            boolean receives) {
        assertThat(
                policy.mayReceive(principal(name, Role.SERVICE, tenant),
                        policy.audience(branch, gid, policy.dedicatedBranches(gid).recordIn(Attributes.NONE))))
                .isEqualTo(receives);
    }
}
