package io.holdfast.admission.settings;

import io.holdfast.auth.Role;
import io.holdfast.config.YamlField;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads {@code jwt}. */
final class JwtSection {

    private static final Map<String, Role> ROLES = Map.of("viewer", Role.VIEWER, "operator", Role.OPERATOR);
    private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "[::1]");
    private static final String URL_SYNTAX = "must be an https URL without credentials; http is allowed only for localhost";

    private JwtSection() {
    }

    static Optional<JwtSettings> read(YamlField jwt, boolean hasTenants, Diagnostics diagnostics) {
        if (!diagnostics.checkFields(jwt, "issuer", "audience", "jwksUri", "roleClaim", "tenantClaim", "roles")) {
            diagnostics.warn(jwt, "JWTs are disabled, because an unknown field may restrict them");
            return Optional.empty();
        }
        String tenantClaim = jwt.optional("tenantClaim").map(YamlField::text).orElse(null);
        if (hasTenants && tenantClaim == null) {
            diagnostics.warn(jwt, "without tenantClaim, every person has access to all tenants");
        }
        return Optional.of(new JwtSettings(jwt.required("issuer").text(), jwt.required("audience").text(),
                url(jwt.required("jwksUri")),
                jwt.optional("roleClaim").map(YamlField::text).orElse("role"), tenantClaim,
                jwt.optional("roles").map(JwtSection::roles).orElse(ROLES)));
    }

    private static Map<String, Role> roles(YamlField map) {
        Map<String, Role> roles = new HashMap<>();
        map.entries().forEach((value, entry) -> {
            Role role = ROLES.get(entry.value().text().toLowerCase(Locale.ROOT));
            if (role == null) {
                throw entry.value().invalid("viewer, operator");
            }
            roles.put(value, role);
        });
        return roles;
    }

    private static URI url(YamlField field) {
        try {
            URI url = new URI(field.text());
            if (url.getHost() != null && url.getUserInfo() == null
                    && ("https".equals(url.getScheme())
                            || ("http".equals(url.getScheme()) && LOOPBACK.contains(url.getHost())))) {
                return url;
            }
            throw field.error(URL_SYNTAX);
        } catch (URISyntaxException e) {
            throw field.error(URL_SYNTAX);
        }
    }
}
