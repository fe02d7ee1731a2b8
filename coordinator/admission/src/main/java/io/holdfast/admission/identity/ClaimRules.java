package io.holdfast.admission.identity;

import com.nimbusds.jwt.JWTClaimsSet;
import io.holdfast.admission.settings.JwtSettings;
import io.holdfast.auth.Role;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks the claims of a correctly signed JWT and maps them to a person. */
record ClaimRules(JwtSettings settings, Set<String> tenants) {

    private static final Duration CLOCK_SKEW = Duration.ofSeconds(30);
    /** Must be explicit, so that a missing claim grants nothing. */
    private static final String ALL_TENANTS = "*";
    /** The claims that are lists in one string. Others are not split, because the name of a group may contain a space. */
    private static final Set<String> SCOPE_CLAIMS = Set.of("scope", "scp");
    /** Google also names itself without the scheme. */
    private static final Map<String, String> ISSUER_ALIASES = Map.of("https://accounts.google.com",
            "accounts.google.com");

    Person person(JWTClaimsSet claims, Instant now) throws InvalidJwtException {
        require(settings.issuer().equals(claims.getIssuer())
                || ISSUER_ALIASES.getOrDefault(settings.issuer(), settings.issuer()).equals(claims.getIssuer()),
                "iss differs from jwt.issuer");
        require(audience(claims).contains(settings.audience()), "aud does not contain jwt.audience");
        require(claims.getExpirationTime() != null, "exp is missing");
        Instant expiresAt = claims.getExpirationTime().toInstant().plus(CLOCK_SKEW);
        require(now.isBefore(expiresAt), "it has expired");
        require(claims.getNotBeforeTime() == null
                || !claims.getNotBeforeTime().toInstant().isAfter(now.plus(CLOCK_SKEW)),
                "it is not valid yet");
        require(claims.getSubject() != null && !claims.getSubject().isBlank(), "sub is missing");
        return new Person(claims.getSubject(), role(claims), tenant(claims), expiresAt);
    }

    /** An access token of Amazon Cognito names its client instead of an audience. */
    private static List<String> audience(JWTClaimsSet claims) {
        return claims.getAudience().isEmpty() && "access".equals(claims.getClaim("token_use"))
                ? values(claims.getClaims(), "client_id")
                : claims.getAudience();
    }

    private Role role(JWTClaimsSet claims) throws InvalidJwtException {
        List<String> values = values(claims.getClaims(), settings.roleClaim());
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
        List<String> values = values(claims.getClaims(), claim);
        String tenant = values.size() == 1 ? values.getFirst() : "";
        require(tenant.equals(ALL_TENANTS) || tenants.contains(tenant),
                "the claim " + claim + " must be one declared tenant, or * for all");
        return tenant.equals(ALL_TENANTS) ? null : tenant;
    }

    /** A name is a path through objects and arrays. Any of its dots may also belong to a key, such as a URL or a client ID. */
    private static List<String> values(@Nullable Object node, String name) {
        if (node instanceof List<?> items) {
            return items.stream().flatMap(item -> values(item, name).stream()).toList();
        }
        if (!(node instanceof Map<?, ?> claims)) {
            return List.of();
        }
        if (claims.get(name) instanceof String scopes && SCOPE_CLAIMS.contains(name)) {
            return List.of(scopes.split(" "));
        }
        List<String> found = names(claims.get(name)).toList();
        for (int dot = name.indexOf('.'); found.isEmpty() && dot >= 0; dot = name.indexOf('.', dot + 1)) {
            found = values(claims.get(name.substring(0, dot)), name.substring(dot + 1));
        }
        return found;
    }

    /** An object names its keys, as in {@code {"operator": {...}}} or {@code {"operator": true}}. */
    private static Stream<String> names(@Nullable Object value) {
        return switch (value) {
            case String name -> Stream.of(name);
            case List<?> items -> items.stream().flatMap(ClaimRules::names);
            case Map<?, ?> members -> members.entrySet().stream()
                    .filter(member -> member.getValue() instanceof Map || member.getValue() instanceof List
                            || Boolean.TRUE.equals(member.getValue()))
                    .map(member -> String.valueOf(member.getKey()));
            case null, default -> Stream.empty();
        };
    }

    private static void require(boolean condition, String problem) throws InvalidJwtException {
        if (!condition) {
            throw new InvalidJwtException(problem);
        }
    }
}
