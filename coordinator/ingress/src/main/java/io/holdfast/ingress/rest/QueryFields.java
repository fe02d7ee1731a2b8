package io.holdfast.ingress.rest;

import com.linecorp.armeria.common.QueryParams;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.internal.TenantNames;
import io.holdfast.auth.Principal;
import io.holdfast.engine.operations.ApiProblem;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The parameters of a query, read as strictly as a body. */
final class QueryFields {

    private final QueryParams parameters;

    /** @param repeatable parameters that may be repeated */
    QueryFields(QueryParams parameters, Set<String> known, Set<String> repeatable) {
        this.parameters = parameters;
        for (String name : parameters.names()) {
            if (!known.contains(name)) {
                String names = known.isEmpty() ? "none" : String.join(", ", new TreeSet<>(known));
                throw new ApiProblem(ErrorCode.INVALID, "unknown parameter " + ApiProblem.shown(name) + "; allowed: "
                        + names, names, null);
            }
            if (!repeatable.contains(name) && parameters.getAll(name).size() > 1) {
                throw ApiProblem.field(name, "given more than once", "once");
            }
        }
    }

    /** The value, which has at least one character; empty if absent. */
    String text(String name) {
        String text = parameters.get(name);
        if (text != null && text.isEmpty()) {
            throw ApiProblem.field(name, "empty", "a non-empty value, or omit the parameter");
        }
        return text == null ? "" : text;
    }

    /** The constant with this name; null if absent. */
    <E extends Enum<E>> @Nullable E oneOf(String name, Class<E> type) {
        return text(name).isEmpty() ? null : Constants.parse(name, text(name), type);
    }

    /** The gid prefix that the parameter {@code tenant} selects; empty if absent. */
    String tenantPrefix(Principal caller) {
        String tenant = text("tenant");
        if (tenant.isEmpty()) {
            return "";
        }
        if (!TenantNames.isValid(tenant)) {
            throw ApiProblem.field("tenant", ApiProblem.shown(tenant), TenantNames.ALLOWED);
        }
        if (caller.tenant() != null && !tenant.equals(caller.tenant())) {
            throw new ApiProblem(ErrorCode.FORBIDDEN, "this token is limited to the tenant " + caller.tenant(), null,
                    null);
        }
        return TenantNames.prefix(tenant);
    }

    List<String> texts(String name) {
        return parameters.getAll(name);
    }

    int number(String name, int defaultValue, int least, int most) {
        String text = text(name);
        if (text.isEmpty()) {
            return defaultValue;
        }
        try {
            int number = Integer.parseInt(text);
            if (number >= least && number <= most) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Reported below, like a number out of range.
        }
        throw ApiProblem.field(name, ApiProblem.shown(text), "a whole number from " + least + " to " + most);
    }

    @Nullable
    Boolean flag(String name) {
        return switch (text(name)) {
            case "" -> null;
            case "true" -> true;
            case "false" -> false;
            default -> throw ApiProblem.field(name, ApiProblem.shown(text(name)), "true, false");
        };
    }
}
