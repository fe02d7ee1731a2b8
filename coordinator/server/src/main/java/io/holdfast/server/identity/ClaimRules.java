package io.holdfast.server.identity;

import com.nimbusds.jwt.JWTClaimsSet;
import io.holdfast.config.Role;
import io.holdfast.server.settings.JwtSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks the claims of a correctly signed JWT and maps them to a person. */
record ClaimRules(JwtSettings settings, Set<String> tenants) {

    private static final Duration CLOCK_SKEW = Duration.ofSeconds(30);
    /** Must be explicit, so that a missing claim grants nothing. */
    private static final String ALL_TENANTS = "*";

    Person person(JWTClaimsSet claims, Instant now) throws InvalidJwtException {
        require(settings.issuer().equals(claims.getIssuer()), "iss differs from jwt.issuer");
        require(claims.getAudience().contains(settings.audience()), "aud does not contain jwt.audience");
        require(claims.getExpirationTime() != null, "exp is missing");
        Instant expiresAt = claims.getExpirationTime().toInstant().plus(CLOCK_SKEW);
        require(now.isBefore(expiresAt), "it has expired");
        require(claims.getNotBeforeTime() == null
                || !claims.getNotBeforeTime().toInstant().isAfter(now.plus(CLOCK_SKEW)),
                "it is not valid yet");
        require(claims.getSubject() != null && !claims.getSubject().isBlank(), "sub is missing");
        return new Person(claims.getSubject(), role(claims), tenant(claims), expiresAt);
    }

    private Role role(JWTClaimsSet claims) throws InvalidJwtException {
        List<?> values = values(claims.getClaims(), settings.roleClaim());
        List<Role> granted = settings.roles().entrySet().stream().filter(role -> values.contains(role.getKey()))
                .map(Map.Entry::getValue).toList();
        require(!granted.isEmpty(), "the claim " + settings.roleClaim() + " grants neither viewer nor operator");
        return granted.contains(Role.OPERATOR) ? Role.OPERATOR : Role.VIEWER;
    }

    private @Nullable String tenant(JWTClaimsSet claims) throws InvalidJwtException {
        String claim = settings.tenantClaim();
        if (claim == null) {
            return null;
        }
        List<?> values = values(claims.getClaims(), claim);
        String tenant = values.size() == 1 && values.getFirst() instanceof String text ? text : "";
        require(tenant.equals(ALL_TENANTS) || tenants.contains(tenant),
                "the claim " + claim + " must be one declared tenant, or * for all");
        return tenant.equals(ALL_TENANTS) ? null : tenant;
    }

    /** A name with dots is either literal, such as a URL, or a path through nested claims. */
    private static List<?> values(Map<?, ?> claims, String name) {
        Object value = claims.get(name);
        if (value != null) {
            return value instanceof List<?> list ? list : List.of(value);
        }
        int dot = name.indexOf('.');
        return dot > 0 && claims.get(name.substring(0, dot)) instanceof Map<?, ?> nested
                ? values(nested, name.substring(dot + 1))
                : List.of();
    }

    private static void require(boolean condition, String problem) throws InvalidJwtException {
        if (!condition) {
            throw new InvalidJwtException(problem);
        }
    }
}
