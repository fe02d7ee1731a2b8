package io.holdfast.server.dtm;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.internal.TenantNames;
import io.holdfast.config.Principal;
import io.holdfast.protocol.dtm.DtmIds;
import io.holdfast.protocol.dtm.DtmProblem;
import io.holdfast.server.access.Session;
import io.holdfast.server.audit.AuditEvent;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/**
 * Authorizes and audits a change of a topic. The check precedes the lookup, so a refusal reveals nothing about the subscribers.
 *
 * @param command the name of the operation in the audit log
 */
record TopicChange(Session session, String command, DtmHandlers.Handler next) implements DtmHandlers.Handler {

    /** User information, query and fragment, which may contain secrets. */
    private static final Pattern PRIVATE_URL_PARTS = Pattern.compile("(?s)(?:^|(?<=//))[^/?#]*@|[?#].*");

    @Override
    public CompletableFuture<DtmResult> answer(DtmRequest request) throws DtmProblem {
        String topic = DtmIds.topic(request.body());
        String url = PRIVATE_URL_PARTS.matcher(request.body().text("url", DtmBranches.MAX_URL_CHARS)).replaceAll("");
        AuditEvent event = session.event(command, List.of(), null,
                "topic " + topic + (url.isEmpty() ? "" : ", subscriber " + url));
        String denial = denial(session.principal(), topic);
        if (!denial.isEmpty()) {
            session.recordDenial(event, ErrorCode.FORBIDDEN, denial);
            throw new DtmProblem(ErrorCode.FORBIDDEN, denial, null);
        }
        session.audit(log -> log.started(event));
        return DtmHandlers.run(command, () -> next.answer(request)).thenApply(result -> {
            session.audit(log -> log.finished(event, describe(result)));
            return result;
        });
    }

    private static String denial(Principal principal, String topic) {
        String tenant = principal.tenant();
        if (tenant != null && !TenantNames.owns(tenant, topic)) {
            return "topic " + topic + " does not belong to tenant " + tenant + "; allowed: a topic that starts with \""
                    + TenantNames.prefix(tenant) + '"';
        }
        return principal.isOperator() || principal.topics().stream().anyMatch(topic::startsWith)
                ? ""
                : "token " + principal.name() + " may not change the subscribers of topic " + topic
                        + "; allowed: the prefixes in its setting topics: " + principal.topics();
    }

    private static String describe(DtmResult result) {
        return switch (result) {
            case DtmResult.Success success -> "ok";
            case DtmResult.Refused refused -> refused.code();
            default -> "failed";
        };
    }
}
