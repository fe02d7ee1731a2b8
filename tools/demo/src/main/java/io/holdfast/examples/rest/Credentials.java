package io.holdfast.examples.rest;

import io.holdfast.examples.tenant.Tenant;
import io.holdfast.examples.tenant.TenantTokens;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Authorizes requests to the coordinator. */
@FunctionalInterface
public interface Credentials {

    Credentials NONE = (request, gid) -> request;

    /** @param gid empty if the request is not about one transaction */
    HttpRequest.Builder authorize(HttpRequest.Builder request, String gid);

    static Credentials bearer(String token) {
        return (request, gid) -> request.header("Authorization", "Bearer " + token);
    }

    /**
     * Uses the token of the tenant that owns the gid.
     *
     * @param directory of the {@link TenantTokens}; null in a run without tenants
     */
    static Credentials ofTenants(@Nullable Path directory) {
        if (directory == null) {
            return NONE;
        }
        TenantTokens tokens = new TenantTokens(directory);
        return (request, gid) -> bearer(tokens.of(Tenant.of(gid))).authorize(request, gid);
    }
}
