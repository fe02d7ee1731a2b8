package io.holdfast.auth;

import com.linecorp.armeria.common.HttpMethod;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Assigns an {@link OperationClass} to each endpoint. In a path template, {@code :name} matches one segment. A literal prefix followed by
 * {@code *} matches all paths below it. Immutable.
 */
public final class OperationTable {

    public static final OperationTable EMPTY = new OperationTable(Map.of());

    private static final String PARAMETER = "/:";

    private record Endpoint(HttpMethod method, String template) {}

    private record Template(HttpMethod method, Pattern path, OperationClass operation) {}

    private final Map<Endpoint, OperationClass> endpoints;
    private final List<Template> templates = new ArrayList<>();

    private OperationTable(Map<Endpoint, OperationClass> endpoints) {
        this.endpoints = endpoints;
        endpoints.forEach((endpoint, operation) -> {
            if (endpoint.template().endsWith("/*")) {
                String prefix = endpoint.template().substring(0, endpoint.template().length() - 1);
                templates
                        .add(new Template(endpoint.method(), Pattern.compile(Pattern.quote(prefix) + ".*"), operation));
            } else if (endpoint.template().contains(PARAMETER)) {
                List<String> literals = Arrays.stream(endpoint.template().split(PARAMETER + "\\w+", -1))
                        .map(Pattern::quote).toList();
                templates.add(
                        new Template(endpoint.method(), Pattern.compile(String.join("/[^/]+", literals)), operation));
            }
        });
    }

    /** Returns a table that also lists {@code prefix + name} for each name. */
    public OperationTable with(OperationClass operation, HttpMethod method, String prefix, String... names) {
        return with(operation, Set.of(method), prefix, names);
    }

    /** Returns a table that also lists {@code prefix + name} for each method and name. */
    public OperationTable with(OperationClass operation, Set<HttpMethod> methods, String prefix, String... names) {
        Map<Endpoint, OperationClass> extended = new HashMap<>(endpoints);
        for (HttpMethod method : methods) {
            for (String name : names) {
                if (extended.put(new Endpoint(method, prefix + name), operation) != null) {
                    throw new IllegalArgumentException(method + " " + prefix + name + " is listed twice");
                }
            }
        }
        return new OperationTable(extended);
    }

    /** Whether the table has an entry for exactly this template. */
    public boolean lists(HttpMethod method, String template) {
        return endpoints.containsKey(new Endpoint(method, template));
    }

    /** @param path the normalized path by which the request is routed, without its query */
    public OperationClass classify(HttpMethod method, String path) {
        OperationClass exact = endpoints.get(new Endpoint(method, path));
        if (exact != null) {
            return exact;
        }
        for (Template template : templates) {
            if (template.method() == method && template.path().matcher(path).matches()) {
                return template.operation();
            }
        }
        return path.startsWith("/health/") ? OperationClass.HEALTH : OperationClass.UNCLASSIFIED;
    }
}
