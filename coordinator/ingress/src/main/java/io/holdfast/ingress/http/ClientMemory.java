package io.holdfast.ingress.http;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpHeaders;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.holdfast.admission.access.Session;
import io.holdfast.auth.Principal;
import io.holdfast.engine.MemoryBudget;
import io.holdfast.protocol.GrpcRefusal;
import io.netty.channel.Channel;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the memory that clients occupy, on every protocol of the HTTP port. Each kind of memory has its own {@link MemoryBudget}, so that
 * large messages never keep out a decision, which is small. Each tenant has a share of each budget. Thread-safe.
 */
public final class ClientMemory implements RequestFilter {

    /** So much of each request and response is not counted as large. */
    public static final int SMALL_BYTES = 16 << 10;
    /** The objects of a request in progress, without its headers and body. */
    static final int REQUEST_BYTES = 4 << 10;
    /** The objects of one header, without its text. */
    static final int HEADER_BYTES = 96;

    /** The part of the heap that one tenant's large requests, or responses, can take. Decoding a request triples its size for a moment. */
    private static final int LARGE_PARTS = 8;
    private static final int OTHER_PARTS = 16;

    /** Requests in progress, with their headers and the beginning of their bodies. */
    final MemoryBudget requests;
    /** The rest of the bodies, received and decoded. */
    final MemoryBudget bodies;
    /** Responses that are not written yet. */
    final MemoryBudget responses;
    /** Requests and replies inside of streams. */
    final MemoryBudget streams;
    /** See {@link ConnectionMemory}. */
    final MemoryBudget connections;

    /** Stands for all clients that have shown no valid credentials. */
    enum Anonymous {
        CLIENTS
    }

    /** A token without a tenant has a share of its own. */
    private record Token(String name) {}

    /** @param maxUnderWay the limit for requests in progress, of which one tenant gets half */
    public ClientMemory(int maxRequestBytes, int maxUnderWay) {
        long heapBytes = Runtime.getRuntime().maxMemory();
        requests = new MemoryBudget(Math.min(heapBytes / OTHER_PARTS, (long) maxUnderWay / 2 * REQUEST_BYTES));
        bodies = new MemoryBudget(Math.max(maxRequestBytes, heapBytes / LARGE_PARTS));
        responses = MemoryBudget.ofHeap(LARGE_PARTS);
        streams = new MemoryBudget(Math.max(2L * maxRequestBytes, heapBytes / OTHER_PARTS));
        connections = MemoryBudget.ofHeap(OTHER_PARTS);
    }

    /** With the given share for large bodies, and the usual shares for everything else. */
    ClientMemory(long bodyShareBytes) {
        requests = MemoryBudget.ofHeap(OTHER_PARTS);
        bodies = new MemoryBudget(bodyShareBytes);
        responses = MemoryBudget.ofHeap(LARGE_PARTS);
        streams = MemoryBudget.ofHeap(OTHER_PARTS);
        connections = MemoryBudget.ofHeap(OTHER_PARTS);
    }

    /** Whose share the memory of a caller counts against. */
    public static Object ownerOf(Principal principal) {
        String tenant = principal.tenant();
        return tenant == null ? new Token(principal.name()) : tenant;
    }

    private static Object ownerOf(@Nullable Session session) {
        return session != null && session.hasPrincipal() ? ownerOf(session.principal()) : Anonymous.CLIENTS;
    }

    /** Counts the buffers of every connection. Called after the other handlers of a connection are bound, so that it sees the bytes first. */
    public void bind(ServerBuilder server) {
        server.childChannelPipelineCustomizer(pipeline -> ConnectionMemory.install(pipeline, connections));
    }

    /** The counted bytes of large request bodies. */
    public long bodyBytes() {
        return bodies.heldBytes();
    }

    /** The counted bytes of large responses. */
    public long responseBytes() {
        return responses.heldBytes();
    }

    /** The outermost filter. It counts the requests that do not get past this one, because a client need not read a refusal either. */
    public RequestFilter refusals() {
        return new RequestFilter() {

            @Override
            public HttpResponse serve(HttpService delegate, ServiceRequestContext context, HttpRequest request)
                    throws Exception {
                HttpResponse response = delegate.serve(context, request);
                if (!context.hasAttr(RequestMemory.KEY)) {
                    ConnectionMemory connection = ConnectionMemory.of(context);
                    long bytes = weight(request.headers());
                    connection.decoded();
                    connection.addRefused(bytes);
                    var unused = RequestEnd.of(context).thenAccept(log -> connection.addRefused(-bytes));
                }
                return response;
            }

            @Override
            public boolean tryEnter(Channel connection, RequestHeaders request) {
                return true;
            }
        };
    }

    /** Belongs directly behind access control. */
    @Override
    public HttpResponse serve(HttpService delegate, ServiceRequestContext context, HttpRequest request)
            throws Exception {
        Object owner = ownerOf(context.attr(Session.KEY));
        ConnectionMemory connection = ConnectionMemory.of(context);
        connection.usedBy(owner);
        RequestMemory memory = new RequestMemory(this, owner, connection, context, weight(request.headers()));
        if (!memory.admit()) {
            // A failed probe would restart the server. It counts like a refusal, which is no smaller.
            return context.path().startsWith("/health/")
                    ? delegate.serve(context, request)
                    : GrpcRefusal.of(request.headers(), RequestBodies.Refused.noRoom().answer());
        }
        HttpRequest counted = memory.counted(request);
        context.updateRequest(counted);
        return new CountedResponse(delegate.serve(context, counted), request.headers(), memory);
    }

    @Override
    public boolean tryEnter(Channel channel, RequestHeaders request) {
        ConnectionMemory connection = ConnectionMemory.of(channel);
        connection.usedBy(ownerOf(Objects.requireNonNull(channel.attr(Session.KEY).get())));
        return connection.beginDirect(requests,
                weight(request) + request.getLong(HttpHeaderNames.CONTENT_LENGTH, 0));
    }

    @Override
    public void exit(Channel channel) {
        ConnectionMemory.of(channel).endDirect();
    }

    /** Of a request with these headers. */
    static long weight(HttpHeaders headers) {
        long[] bytes = {REQUEST_BYTES};
        headers.forEach((name, value) -> bytes[0] += HEADER_BYTES + name.length() + value.length());
        return bytes[0];
    }
}
