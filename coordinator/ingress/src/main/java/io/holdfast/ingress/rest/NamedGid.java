package io.holdfast.ingress.rest;

import com.linecorp.armeria.common.QueryParams;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.engine.operations.ApiProblem;
import java.util.List;
import java.util.Objects;

/**
 * The gid that a path names. If the path contains {@code ~} instead, the parameter {@code gid} names it. This is for ids that clients,
 * proxies or the framework would change in a path, such as {@code a/../b}.
 */
final class NamedGid {

    private static final String GID = "gid";
    static final String IN_THE_QUERY = "~";

    private NamedGid() {
    }

    static String of(ServiceRequestContext context) {
        List<String> named = named(context);
        if (named.size() > 1) {
            throw ApiProblem.field(GID, "given more than once", "once");
        }
        return named.isEmpty() ? inPath(context) : named.getFirst();
    }

    /** The parameters without the gid. */
    static QueryParams others(ServiceRequestContext context) {
        return named(context).isEmpty()
                ? context.queryParams()
                : context.queryParams().toBuilder().removeAndThen(GID).build();
    }

    private static List<String> named(ServiceRequestContext context) {
        return IN_THE_QUERY.equals(context.pathParam(GID)) ? context.queryParams().getAll(GID) : List.of();
    }

    private static String inPath(ServiceRequestContext context) {
        return Objects.requireNonNull(context.pathParam(GID), "the route has it");
    }
}
