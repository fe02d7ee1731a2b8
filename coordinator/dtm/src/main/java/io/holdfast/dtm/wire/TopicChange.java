package io.holdfast.dtm.wire;

import io.holdfast.admission.access.Session;
import io.holdfast.admission.address.ReservedNames;
import io.holdfast.admission.audit.AuditEvent;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.api.internal.TenantNames;
import io.holdfast.auth.Principal;
import io.holdfast.dtm.format.DtmBranches;
import io.holdfast.dtm.format.DtmRequest;
import io.holdfast.dtm.format.DtmResult;
import io.holdfast.dtm.transaction.DtmHandlers;
import io.holdfast.protocol.dtm.DtmIds;
import io.holdfast.protocol.dtm.DtmProblem;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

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
        String subscriber = request.body().text("url", DtmBranches.MAX_URL_CHARS);
        String url = PRIVATE_URL_PARTS.matcher(subscriber).replaceAll("");
        AuditEvent event = session.event(command, List.of(), null,
                "topic " + topic + (url.isEmpty() ? "" : ", subscriber " + url));
        String denial = denial(session.principal(), topic, subscriber);
        if (!denial.isEmpty()) {
            session.recordDenial(event, ErrorCode.FORBIDDEN, denial);
            throw new DtmProblem(ErrorCode.FORBIDDEN, denial, null);
        }
        return session.audit().around(event, () -> DtmHandlers.run(command, () -> next.answer(request)),
                (result, _) -> describe(result));
    }

    private static String denial(Principal principal, String topic, String subscriber) {
        String tenant = principal.tenant();
        if (tenant != null && !TenantNames.owns(tenant, topic)) {
            return "topic " + topic + " does not belong to tenant " + tenant + "; allowed: a topic that starts with \""
                    + TenantNames.prefix(tenant) + '"';
        }
        // A publisher without a tenant would call this address unchecked.
        if (tenant != null && (BranchAddress.hasOriginOrRoute(subscriber) || ReservedNames.occurInQuery(subscriber))) {
            return "a subscriber of tenant " + tenant
                    + " may not select a database or identify a call; allowed: a branch"
                    + " without an origin or route, or a URL whose parameters have " + ReservedNames.ALLOWED;
        }
        BranchAddress branch = BranchAddress.tryParse(subscriber);
        Set<String> calls = principal.calls();
        if (branch != null && calls != null && !calls.contains(branch.name())) {
            return "token " + principal.name() + " may not call the branch " + branch.name()
                    + "; allowed: the branches in the token's calls: " + new TreeSet<>(calls);
        }
        return principal.isOperator() || principal.topics().stream().anyMatch(topic::startsWith)
                ? ""
                : "token " + principal.name() + " may not change the subscribers of topic " + topic
                        + "; allowed: the prefixes in its setting topics: " + principal.topics();
    }

    private static String describe(@Nullable DtmResult result) {
        return switch (result) {
            case DtmResult.Success success -> "ok";
            case DtmResult.Refused refused -> refused.code();
            case null, default -> "failed";
        };
    }
}
