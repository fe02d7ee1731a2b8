package io.holdfast.ingress.rest;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.Route;
import com.linecorp.armeria.server.ServerBuilder;
import io.holdfast.admission.settings.Fingerprints;
import io.holdfast.admission.settings.FlowRule;
import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.settings.Settings;
import io.holdfast.admission.settings.SettingsCopy;
import io.holdfast.admission.settings.SettingsDocument;
import io.holdfast.admission.settings.SourceStatus;
import io.holdfast.ingress.http.ServerMetrics;
import io.holdfast.protocol.Answers;
import java.time.Instant;
import java.util.TreeMap;

/** Reports which settings this node uses, as names and fingerprints. Thread-safe. */
public final class SettingsEndpoints {

    /** Each node responds for itself. */
    public static final String PATH = "/api/v1/settings";
    /** The document itself, for other nodes. */
    public static final String COPY_PATH = "/api/v1/cluster/settings";

    private final LiveSettings live;
    private final boolean hasToken;

    public SettingsEndpoints(LiveSettings live, boolean hasToken) {
        this.live = live;
        this.hasToken = hasToken;
    }

    public void bind(ServerBuilder server, ServerMetrics metrics) {
        server.service(Route.builder().path(PATH).methods(HttpMethod.GET).build(),
                metrics.measured("settings", (context, request) -> Answers.response(HttpStatus.OK, body())));
        server.service(Route.builder().path(COPY_PATH).methods(HttpMethod.GET).build(),
                (context, request) -> Answers.response(HttpStatus.OK, copy()));
        metrics.gauge("holdfast.settings.refused", () -> live.status().refusal() == null ? 0 : 1);
        metrics.gauge("holdfast.settings.unsaved", () -> live.status().isUnsaved() ? 1 : 0);
        metrics.gauge("holdfast.settings.age.seconds", () -> live.status().ageSeconds(Instant.now()));
    }

    private ObjectNode copy() {
        SourceStatus status = live.status();
        SettingsCopy copy = status.copy();
        return copy == null
                ? Answers.object()
                : Answers.object().put("text", copy.text()).put("readAtMillis", copy.readAt().toEpochMilli())
                        .set("reservations", status.reservations().toJson());
    }

    private ObjectNode body() {
        SourceStatus status = live.status();
        ObjectNode body = Answers.object().put("configured", live.isConfigured()).put("requiresToken", hasToken)
                .put("refused", status.refusal() != null).put("ageSeconds", status.ageSeconds(Instant.now()));
        String problem = status.failure() == null ? status.refusal() : status.failure();
        if (problem != null) {
            body.put("problem", problem);
        }
        SettingsDocument document = status.document();
        if (document != null) {
            Settings settings = document.settings();
            body.put("sha256", document.sha256()).put("version", document.version());
            ArrayNode warnings = body.putArray("warnings");
            document.warnings().forEach(warnings::add);
            status.reservations().warnings(settings).forEach(warnings::add);
            settings.tenants().stream().sorted().forEach(body.putArray("tenants")::add);
            settings.flowRules().stream().map(FlowRule::name).forEach(body.putArray("flowRules")::add);
            ArrayNode tokens = body.putArray("tokens");
            new TreeMap<>(settings.tokens()).forEach((name, token) -> {
                ObjectNode json = tokens.addObject().put("name", name).put("permissions",
                        Fingerprints.ofPermissions(token));
                Fingerprints.ofCredentials(token).forEach(json.putArray("credentials")::add);
            });
        }
        return body;
    }
}
