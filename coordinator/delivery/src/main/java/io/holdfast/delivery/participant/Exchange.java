package io.holdfast.delivery.participant;

import com.linecorp.armeria.client.ClientRequestContext;
import com.linecorp.armeria.client.ClientRequestContextCaptor;
import com.linecorp.armeria.client.Clients;
import com.linecorp.armeria.client.RequestOptions;
import com.linecorp.armeria.client.ResponseTimeoutMode;
import com.linecorp.armeria.common.ContentTooLargeException;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.logging.RequestLogAccess;
import com.linecorp.armeria.common.logging.RequestLogProperty;
import io.holdfast.admission.address.AddressGuard;
import io.holdfast.admission.address.ParticipantUrl;
import io.holdfast.core.Attributes;
import io.holdfast.engine.Participants.Call;
import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.Participants.Trouble;
import io.holdfast.engine.operations.ParsedUrl.Protocol;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** One call in progress: finds an address, sends the request and reads the answer. */
final class Exchange implements Attempt {

    /** How many kept connections in a row may turn out to be closed. */
    private static final int MAX_REPLACED = 3;

    private final Call call;
    private final ParticipantUrl url;
    private final AddressGuard guard;
    private final Connections connections;
    private final CompletableFuture<Result> result;
    private final boolean hangsUp;
    private final long startNanos;
    private volatile String stage = "resolving its name";
    private int replaced;
    private int elsewhere;

    /**
     * @param result  receives the outcome, unless it has one already
     * @param hangsUp whether the connection ends as soon as the request is sent
     */
    Exchange(Call call, ParticipantUrl url, long startNanos, AddressGuard guard, Connections connections,
            CompletableFuture<Result> result, boolean hangsUp) {
        this.call = call;
        this.url = url;
        this.startNanos = startNanos;
        this.guard = guard;
        this.connections = connections;
        this.result = result;
        this.hangsUp = hangsUp;
    }

    /** Whether the transaction came over a wire of dtm, whose conventions then apply. */
    static boolean isOfDtm(Call call) {
        return call.wire().startsWith(Attributes.DTM_PREFIX);
    }

    @Override
    public void start() {
        failing(guard.resolve(url).thenCompose(this::connect));
    }

    private CompletableFuture<Void> connect(List<InetAddress> addresses) {
        stage = "finding an address that accepts a connection";
        return connections.choose(url, addresses).thenAccept(address -> send(addresses, address));
    }

    private void failing(CompletableFuture<?> step) {
        CompletableFuture<?> unused = step.exceptionally(failure -> {
            result.complete(CallFailure.of(failure));
            return null;
        });
    }

    @Override
    public Result.Unknown late() {
        return stage.isEmpty()
                ? new Result.Unknown(Trouble.TIMED_OUT, "no response within " + call.timeoutMillis() + " ms")
                : new Result.Unknown(Trouble.NOT_CONNECTED,
                        "no connection to " + url.host() + " within " + call.timeoutMillis() + " ms: " + stage
                                + " took too long");
    }

    private void send(List<InetAddress> addresses, InetAddress address) {
        long leftMillis = call.timeoutMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        if (leftMillis <= 0 || result.isDone()) {
            result.complete(late());
            return;
        }
        stage = "";
        if (url.protocol() == Protocol.HTTP && !url.tls()) {
            sendPlain(addresses, address);
            return;
        }
        RequestOptions options = RequestOptions.builder().responseTimeoutMillis(leftMillis)
                .responseTimeoutMode(ResponseTimeoutMode.FROM_START).build();
        try (ClientRequestContextCaptor captor = Clients.newContextCaptor()) {
            HttpResponse response = connections.client(url, address).execute(switch (url.protocol()) {
                case HTTP -> CallRequest.of(call, url);
                case GRPC -> GrpcExchange.request(call, url, leftMillis);
                case JSON_RPC -> JsonRpcExchange.request(call, url);
            }, options);
            ClientRequestContext context = captor.get();
            failing(response.aggregate().handle((answer, failure) -> {
                if (failure == null) {
                    result.complete(switch (url.protocol()) {
                        case HTTP -> interpret(HttpAnswer.of(answer));
                        case GRPC -> GrpcExchange.interpret(answer, isOfDtm(call));
                        case JSON_RPC -> JsonRpcExchange.interpret(HttpAnswer.of(answer), isOfDtm(call));
                    });
                } else {
                    ResponseHeaders head = headersOf(context.log());
                    failed(addresses, address, wasKeptAndSilent(context.log()), head == null
                            ? null
                            : HttpAnswer.of(head.status().code(), HttpAnswer.NO_BODY, head), failure);
                }
                return null;
            }));
            CompletableFuture<Void> unused = result.thenRun(response::abort);
            if (hangsUp) {
                failing(context.log().whenRequestComplete().thenAccept(
                        sent -> result.complete(new Result.Unknown(Trouble.CONNECTION_LOST, "hung up"))));
            }
        }
    }

    private void sendPlain(List<InetAddress> addresses, InetAddress address) {
        AtomicBoolean isOver = new AtomicBoolean();
        PlainHttp.Sent sent = connections.plain().send(new InetSocketAddress(address, url.port()),
                CallRequest.plain(call, url), new PlainHttp.Hearer() {
                    @Override
                    public void sent() {
                        if (hangsUp) {
                            result.complete(new Result.Unknown(Trouble.CONNECTION_LOST, "hung up"));
                        }
                    }

                    @Override
                    public void answered(HttpAnswer answer) {
                        isOver.set(true);
                        result.complete(interpret(answer));
                    }

                    @Override
                    public void failed(Throwable why, boolean isStale, @Nullable HttpAnswer head) {
                        if (!isOver.getAndSet(true)) {
                            Exchange.this.failed(addresses, address, isStale, head, why);
                        }
                    }
                });
        CompletableFuture<Void> unused = result.thenRun(() -> {
            // The time is over.
            if (!isOver.getAndSet(true)) {
                connections.forget(url, address);
                sent.abort();
            }
        });
    }

    /**
     * @param isStale whether the connection had served an earlier call, and returned nothing for this one
     * @param head    the answer without its body, if that is all that came
     */
    private void failed(List<InetAddress> addresses, InetAddress address, boolean isStale, @Nullable HttpAnswer head,
            Throwable thrown) {
        Result.Unknown unknown = CallFailure.of(thrown);
        boolean notConnected = unknown.trouble() == Trouble.NOT_CONNECTED;
        if ((notConnected || unknown.trouble() == Trouble.CONNECTION_LOST) && isStale
                && replaced++ < MAX_REPLACED) {
            // The participant closed the connection when this call began to use it; this is not an error of the participant.
            send(addresses, address);
            return;
        }
        if (notConnected || unknown.trouble() == Trouble.TIMED_OUT) {
            connections.forget(url, address);
        }
        if (notConnected && ++elsewhere < addresses.size()) {
            failing(connect(addresses));
            return;
        }
        result.complete(CallFailure.unwrapped(thrown) instanceof ContentTooLargeException && head != null
                && url.protocol() == Protocol.HTTP && !isOfDtm(call) && !call.isCommitCheck()
                        // The status is sufficient, so the length of the body does not matter.
                        ? Interpretation.of(head.status(), "", head.isAlreadyDone(), false)
                        : unknown);
    }

    /** Whether the connection had served an earlier call, and returned nothing for this one. */
    private static boolean wasKeptAndSilent(RequestLogAccess log) {
        return log.isAvailable(RequestLogProperty.SESSION) && log.partial().connectionTimings() == null
                && headersOf(log) == null;
    }

    private static @Nullable ResponseHeaders headersOf(RequestLogAccess log) {
        ResponseHeaders headers = log.isAvailable(RequestLogProperty.RESPONSE_HEADERS)
                ? log.partial().responseHeaders()
                : null;
        return headers == null || headers.status().equals(HttpStatus.UNKNOWN) ? null : headers;
    }

    private Result interpret(HttpAnswer answer) {
        String text = AnswerText.of(answer);
        if (call.isCommitCheck()) {
            return Interpretation.ofCommitCheck(answer.status(), text == null ? "" : text);
        }
        if (text == null && answer.status() == HttpStatus.OK.code() && isOfDtm(call)) {
            return new Result.Unknown(Trouble.UNEXPECTED_ANSWER,
                    "status 200, but its body is encoded in a way that was not"
                            + " asked for, so it may say FAILURE");
        }
        return Interpretation.of(answer.status(), text == null ? "" : text, answer.isAlreadyDone(), isOfDtm(call));
    }
}
