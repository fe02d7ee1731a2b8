package io.holdfast.ingress.http;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.RequestHeadersBuilder;
import io.holdfast.admission.access.Session;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.AsciiString;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The fast path: serves frequent requests directly behind the HTTP codec, without the stream, context and log that Armeria creates for each
 * request (ADR 0021). It takes small HTTP/1.1 POSTs without a query that arrive in one read and that every filter of the
 * {@link RequestPipeline} admits. Armeria serves all other requests. Thread-safe.
 */
public final class DirectRequests {

    /** Headers that change the framing of a request or response, which only Armeria implements. */
    private static final List<AsciiString> FRAMING = List.of(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderNames.EXPECT,
            HttpHeaderNames.UPGRADE, HttpHeaderNames.TE, HttpHeaderNames.TRAILER);

    /** The framework closes idle connections, and does not see the requests of this way. So it gets one of them in each such part of that time. */
    private static final int SEEN_PART = 16;

    private final Entrance entrance;
    private final Executor readers;
    private final RequestPipeline pipeline;
    private final long seenNanos;
    private final LongAdder answered = new LongAdder();

    /**
     * @param readers as in {@link Endpoints.Request}
     * @param idle    after this time the framework closes a connection
     */
    DirectRequests(Entrance entrance, Executor readers, RequestPipeline pipeline, Duration idle) {
        this.entrance = entrance;
        this.readers = readers;
        this.pipeline = pipeline;
        this.seenNanos = idle.toNanos() / SEEN_PART;
    }

    /** The handler for one connection, which belongs behind {@code compatibility}. */
    ChannelHandler of(Http1CompatibilityHandler compatibility) {
        return new DirectConnection(this, compatibility);
    }

    RequestPipeline pipeline() {
        return pipeline;
    }

    Entrance entrance() {
        return entrance;
    }

    /** As often as this the framework gets a request of each connection. */
    long seenNanos() {
        return seenNanos;
    }

    void count() {
        answered.increment();
    }

    /** Requests that came this way, since the start. */
    public long answered() {
        return answered.sum();
    }

    /** The endpoint if the beginning of the request is usual; otherwise null. */
    DirectEndpoints.@Nullable Found endpoint(HttpRequest request) {
        DirectEndpoints.Found endpoint = entrance.direct().at(request.uri());
        if (endpoint == null || !request.decoderResult().isSuccess()
                || !request.method().equals(io.netty.handler.codec.http.HttpMethod.POST)
                || !request.protocolVersion().equals(HttpVersion.HTTP_1_1) || !HttpUtil.isKeepAlive(request)) {
            return null;
        }
        HttpHeaders headers = request.headers();
        if (headers.getAll(HttpHeaderNames.HOST).size() != 1) {
            return null;
        }
        for (AsciiString name : FRAMING) {
            if (headers.contains(name)) {
                return null;
            }
        }
        return endpoint;
    }

    /** Enters the pipeline and returns the request for its endpoint; null if Armeria has to serve it. */
    Endpoints.@Nullable Request admitted(Channel connection, HttpRequest request, @Nullable String parameter,
            ByteBuf body,
            Executor loop) {
        if (entrance.lifecycle().coordinator() == null) {
            return null;
        }
        byte[] bytes = ByteBufUtil.getBytes(body);
        if (new JsonWeight().add(bytes) > ClientMemory.SMALL_BYTES) {
            return null;
        }
        RequestHeaders headers = headers(request);
        if (!pipeline.tryEnter(connection, headers)) {
            return null;
        }
        Session session = Objects.requireNonNull(connection.attr(Session.KEY).getAndSet(null),
                "the request has not passed access control");
        return new Endpoints.Request(session, Objects.requireNonNull(session.coordinator()), null, parameter, headers,
                bytes, loop, readers);
    }

    private static RequestHeaders headers(HttpRequest request) {
        RequestHeadersBuilder headers = RequestHeaders.builder(HttpMethod.POST, request.uri());
        Iterator<Map.Entry<CharSequence, CharSequence>> each = request.headers().iteratorCharSequence();
        while (each.hasNext()) {
            Map.Entry<CharSequence, CharSequence> header = each.next();
            if (AsciiString.contentEqualsIgnoreCase(header.getKey(), HttpHeaderNames.HOST)) {
                headers.authority(header.getValue().toString());
            } else {
                headers.add(header.getKey(), header.getValue().toString());
            }
        }
        return headers.build();
    }
}
