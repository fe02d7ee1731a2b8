package io.holdfast.ingress.rest;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.server.ServerBuilder;
import io.holdfast.admission.flow.FlowControl;
import io.holdfast.admission.flow.RuleUsage;
import io.holdfast.admission.settings.FlowRule;
import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.settings.NamedToken;
import io.holdfast.admission.tenant.TenantUsage;
import io.holdfast.admission.tenant.Tenants;
import io.holdfast.auth.Principal;
import io.holdfast.ingress.http.Entrance;
import io.holdfast.protocol.Answers;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reports tenants and flow rules with their usage. A tenant's token sees no name or count of another tenant. Thread-safe. */
public final class TenantEndpoints {

    /** A rule for other tenants has a limit for each of them, and only the busiest matter. */
    private static final int MAX_SCOPES = 20;
    private static final Comparator<RuleUsage.Scope> BUSIEST_FIRST = Comparator.comparingLong(RuleUsage.Scope::used)
            .reversed().thenComparing(scope -> Objects.requireNonNullElse(scope.tenant(), ""));

    private final LiveSettings settings;
    private final Tenants tenants;
    private final FlowControl flow;

    public TenantEndpoints(LiveSettings settings, Tenants tenants, FlowControl flow) {
        this.settings = settings;
        this.tenants = tenants;
        this.flow = flow;
    }

    public void bind(ServerBuilder server, Entrance entrance) {
        new RestRoutes(server, entrance).get("/api/v1/tenants", "listTenants",
                RestRoutes.withoutQuery(request -> CompletableFuture
                        .supplyAsync(() -> RestAnswers.ok(report(request.caller().tenant())), request.readers())));
    }

    private ObjectNode report(@Nullable String callerTenant) {
        Map<String, NamedToken> tokens = new TreeMap<>(settings.current().tokens());
        Map<String, List<NamedToken>> byTenant = tokens.values().stream()
                .collect(Collectors.groupingBy(token -> Objects.requireNonNullElse(token.tenant(), "")));
        ObjectNode body = Answers.object().put("configured", settings.isConfigured());
        tenants.usage().stream().filter(usage -> callerTenant == null || usage.name().equals(callerTenant))
                .map(usage -> tenant(usage, byTenant.getOrDefault(usage.name(), List.of())))
                .forEach(body.putArray("tenants")::add);
        flow.usage().stream().filter(usage -> callerTenant == null || appliesTo(usage, callerTenant, tokens))
                .map(usage -> rule(usage, callerTenant)).forEach(body.putArray("flowRules")::add);
        return body;
    }

    private static ObjectNode tenant(TenantUsage usage, List<NamedToken> tokens) {
        ObjectNode json = Answers.JSON.valueToTree(usage);
        ArrayNode list = json.putArray("tokens");
        tokens.forEach(token -> list.addObject().put("name", token.name()).put("role", token.role().wireName()));
        return json;
    }

    private static boolean appliesTo(RuleUsage usage, String tenant, Map<String, NamedToken> tokens) {
        String resource = usage.rule().resource();
        NamedToken token = tokens.get(resource);
        boolean reachesTenant = token == null
                ? resource.equals(FlowRule.ANY_RESOURCE) || Principal.RESERVED_NAMES.contains(resource)
                : token.tenant() == null || tenant.equals(token.tenant());
        return reachesTenant
                && usage.scopes().stream().anyMatch(scope -> scope.tenant() == null || tenant.equals(scope.tenant()));
    }

    private static ObjectNode rule(RuleUsage usage, @Nullable String callerTenant) {
        FlowRule rule = usage.rule();
        ObjectNode json = Answers.object().put("name", rule.name())
                .setAll(Answers.JSON.<ObjectNode>valueToTree(rule).removeNulls());
        List<RuleUsage.Scope> visible = usage.scopes().stream()
                .filter(scope -> callerTenant == null || callerTenant.equals(scope.tenant())).sorted(BUSIEST_FIRST)
                .toList();
        // The totals cover every scope of the rule.
        if (visible.size() == usage.scopes().size()) {
            json.set("begins", Answers.JSON.valueToTree(usage.begins()));
        }
        ArrayNode scopes = json.putArray("usage");
        visible.stream().limit(MAX_SCOPES)
                .forEach(scope -> scopes.addObject().put("tenant", scope.tenant()).put("used", scope.used())
                        .removeNulls());
        return json.put("usageTruncated", visible.size() > MAX_SCOPES);
    }
}
