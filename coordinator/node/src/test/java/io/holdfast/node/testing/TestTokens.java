package io.holdfast.node.testing;

import io.holdfast.admission.identity.SettingsCredentials;
import io.holdfast.admission.settings.NamedToken;
import io.holdfast.admission.settings.Settings;
import io.holdfast.auth.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Named tokens whose secrets are derived from their names. */
public final class TestTokens {

    private TestTokens() {
    }

    public static String secret(String name) {
        return "hf_" + SettingsCredentials.sha256(name);
    }

    /** The name and value of the header. */
    public static String[] as(String name) {
        return new String[]{"authorization", "Bearer " + secret(name)};
    }

    public static NamedToken token(String name, Role role, @Nullable String tenant, @Nullable Set<String> calls) {
        return new NamedToken(name, role, tenant, Set.of(SettingsCredentials.sha256(secret(name))), Set.of(), calls,
                List.of(""));
    }

    /** For each role, the tokens {@code ROLE} and {@code acme-ROLE}, which belongs to that tenant. */
    public static Settings settings(NamedToken... more) {
        List<NamedToken> tokens = new ArrayList<>(List.of(more));
        for (Role role : Role.values()) {
            tokens.add(token(role.wireName(), role, null, null));
            tokens.add(token("acme-" + role.wireName(), role, "acme", null));
        }
        return new Settings(Set.of("acme", "zeta"),
                tokens.stream().collect(Collectors.toMap(NamedToken::name, token -> token)),
                List.of(), Map.of(), List.of(), null);
    }
}
