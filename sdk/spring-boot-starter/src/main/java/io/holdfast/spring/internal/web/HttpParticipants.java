package io.holdfast.spring.internal.web;

import io.holdfast.api.Operation;
import io.holdfast.api.internal.KindHeader;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.Participant;
import io.holdfast.client.internal.payload.Payloads;
import io.holdfast.fence.BranchCall;
import io.holdfast.fence.FenceResult;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/** Serves the participants of this application to callers in other languages, as {@code docs/guides/participants.md} says. */
public final class HttpParticipants implements Filter {

    /** The limit of the coordinator for a payload. */
    private static final int MAX_BODY_BYTES = 1 << 20;
    private static final int TOO_EARLY = 425;

    private final ClientRuntime client;
    private final String path;
    private final HttpAccess access;

    /** @param path where it serves; every request below it ends here */
    public HttpParticipants(ClientRuntime client, String path, HttpAccess access) {
        this.client = client;
        this.path = path;
        this.access = access;
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain) throws IOException {
        serve((HttpServletRequest) request, (HttpServletResponse) response);
    }

    private void serve(HttpServletRequest request, HttpServletResponse response) throws IOException {
        String refusal = access.refusal(request);
        if (refusal != null) {
            if (access.hasToken()) {
                response.setHeader("WWW-Authenticate", "Bearer");
            }
            answer(response, access.hasToken() ? HttpServletResponse.SC_UNAUTHORIZED : HttpServletResponse.SC_FORBIDDEN,
                    refusal);
            return;
        }
        // A web page can make a browser send a GET without a trace of the page.
        if (!request.getMethod().equals("POST") && !(access.hasToken() && request.getMethod().equals("GET"))) {
            response.setHeader("Allow", "POST");
            answer(response, HttpServletResponse.SC_METHOD_NOT_ALLOWED, "unsupported method; allowed: POST");
            return;
        }
        String[] names = below(request).split("/", -1);
        Participant participant = names.length <= 2 ? client.participant(names[0]) : null;
        if (participant == null) {
            answer(response, HttpServletResponse.SC_NOT_FOUND,
                    "no participant in this application implements this branch; allowed: " + path + "/BRANCH or "
                            + path + "/BRANCH/OP");
            return;
        }
        BranchCall call;
        try {
            call = BranchCall.fromQuery(String.valueOf(request.getQueryString()));
            requireFits(call.operation(), names, participant);
        } catch (IllegalArgumentException e) {
            answer(response, HttpServletResponse.SC_BAD_REQUEST, String.valueOf(e.getMessage()));
            return;
        }
        byte[] payload = request.getInputStream().readNBytes(MAX_BODY_BYTES + 1);
        if (payload.length > MAX_BODY_BYTES) {
            answer(response, HttpServletResponse.SC_REQUEST_ENTITY_TOO_LARGE,
                    "the payload is too large; allowed: at most " + MAX_BODY_BYTES + " bytes");
            return;
        }
        answer(response, call.operation(), participant.call(new BranchRequest(call.gid(), call.branchId(),
                call.operation(), "branch:" + participant.branch(), payload, participant.timeout(),
                TraceHeaders.of(request), KindHeader.MESSAGE.equals(request.getHeader(KindHeader.NAME)))));
    }

    /** What follows the path of this filter. */
    private String below(HttpServletRequest request) {
        String info = request.getPathInfo();
        String whole = request.getServletPath() + (info == null ? "" : info);
        return whole.substring(Math.min(whole.length(), path.length() + 1));
    }

    private static void requireFits(Operation operation, String[] names, Participant participant) {
        if (names.length == 2 && !names[1].equals(operation.wireName())) {
            throw new IllegalArgumentException("the path and the query parameter op specify different operations");
        }
        if (!participant.operations().contains(operation)) {
            throw new IllegalArgumentException("branch " + participant.branch() + " has no " + operation.wireName()
                    + "; allowed: " + participant.operations().stream().map(Operation::wireName).sorted().toList());
        }
    }

    private static void answer(HttpServletResponse response, Operation operation, Answer answer) throws IOException {
        if (answer instanceof Answer.Done done) {
            if (done.before()) {
                response.setHeader("holdfast-already-done", "true");
            }
            byte[] result = done.result();
            send(response, HttpServletResponse.SC_OK, result == null
                    ? FenceResult.RAN.body()
                    : withoutResultWords(new String(result, StandardCharsets.UTF_8)));
        } else if (answer instanceof Answer.Rejected no) {
            boolean isAsked = operation == Operation.TRY || operation == Operation.ACTION;
            Map<String, String> body = new LinkedHashMap<>();
            body.put("code", no.code());
            body.put("message", no.why());
            String json = withoutResultWords(json(body));
            // After the decision a no is a fault, and the call is repeated.
            send(response, isAsked ? HttpServletResponse.SC_CONFLICT : HttpServletResponse.SC_INTERNAL_SERVER_ERROR,
                    isAsked ? "{\"dtm_result\":\"FAILURE\"," + json.substring(1) : json);
        } else if (answer instanceof Answer.Ongoing ongoing) {
            Duration askAgain = ongoing.askAgain();
            if (askAgain != null) {
                response.setHeader("Retry-After", String.valueOf(askAgain.plusMillis(999).toSeconds()));
            }
            send(response, TOO_EARLY, "{\"dtm_result\":\"ONGOING\"}");
        } else if (answer instanceof Answer.Failed failed && failed.isRefused()) {
            send(response, FenceResult.REFUSED.httpStatus(), FenceResult.REFUSED.body());
        } else {
            answer(response, HttpServletResponse.SC_INTERNAL_SERVER_ERROR, ((Answer.Failed) answer).why());
        }
    }

    private static void answer(HttpServletResponse response, int status, String message) throws IOException {
        send(response, status, withoutResultWords(json(Map.of("message", message))));
    }

    private static String json(Map<String, String> value) {
        return new String(Payloads.write(value), StandardCharsets.UTF_8);
    }

    /** dtm's clients look for these words in the whole body. In JSON they stand in texts only, where a letter can be written by its number. */
    private static String withoutResultWords(String json) {
        return json.replace("FAILURE", "\\u0046AILURE").replace("ONGOING", "\\u004fNGOING");
    }

    private static void send(HttpServletResponse response, int status, String json) throws IOException {
        byte[] body = json.getBytes(StandardCharsets.UTF_8);
        response.setStatus(status);
        response.setContentType("application/json");
        response.setContentLength(body.length);
        response.getOutputStream().write(body);
    }
}
