package io.holdfast.admission.settings;

import io.holdfast.auth.Role;
import java.net.URI;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The identity provider whose JWTs are accepted.
 *
 * @param tenantClaim null if every person has access to all tenants
 * @param roles the role that each value of the role claim grants
 */
public record JwtSettings(String issuer, String audience, URI jwksUri, String roleClaim, @Nullable String tenantClaim,
        Map<String, Role> roles) {

    public JwtSettings {
        roles = Map.copyOf(roles);
    }
}
