package io.holdfast.admission.identity;

import io.holdfast.auth.Role;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The holder of a verified JWT.
 *
 * @param role viewer or operator
 * @param tenant null for access to all tenants
 * @param expiresAt when the JWT stops being accepted, including the allowance for clock skew
 */
public record Person(String subject, Role role, @Nullable String tenant, Instant expiresAt) {}
