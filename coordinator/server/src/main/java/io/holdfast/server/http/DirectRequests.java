package io.holdfast.server.http;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.RequestHeadersBuilder;
import io.holdfast.engine.Coordinator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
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
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Answers frequent requests right behind the HTTP codec. The framework builds a stream, a context and a log for each request, and that takes
 * longer than a transaction. Only usual requests come this way: POST with HTTP/1.1, small, whole at once, without a query,
 * and such that no layer around the endpoints would refuse, forward or change them. The framework answers all others.
 * Thread-safe.
 */
public final class DirectRequests {

    /** A layer around all endpoints, as this way sees it. */
    public interface Layer {
        /** Whether the layer hands such a request on unchanged. */
        boolean handsOn(RequestHeaders request);
    }

    /** They change how a request is read or answered, or say that it comes from a web page. */
    private static final List<AsciiString> UNUSUAL = List.of(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderNames.EXPECT,
            HttpHeaderNames.UPGRADE, HttpHeaderNames.CONTENT_ENCODING, HttpHeaderNames.TE, HttpHeaderNames.TRAILER,
            HttpHeaderNames.ORIGIN);

    /** The framework closes idle connections, and does not see the requests of this way. So it gets one of them in each such part of that time. */
    private static final int SEEN_PART = 16;

    private final Entrance entrance;
    private final Executor readers;
    private final List<Layer> layers;
    private final long seenNanos;
    private final LongAdder answered = new LongAdder();

    /**
     * @param readers as in {@link Endpoints.Request}
     * @param idle    after this time the framework closes a connection
     */
    public DirectRequests(Entrance entrance, Executor readers, List<Layer> layers, Duration idle) {
        this.entrance = entrance;
        this.readers = readers;
        this.layers = List.copyOf(layers);
        this.seenNanos = idle.toNanos() / SEEN_PART;
    }

    /** The handler for one connection, which belongs behind {@code manners}. */
    ChannelHandler of(Http1Manners manners) {
        return new DirectConnection(this, manners);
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
        for (AsciiString name : UNUSUAL) {
            if (headers.contains(name)) {
                return null;
            }
        }
        return endpoint;
    }

    /** The request for its endpoint; null if the framework has to answer it. */
    Endpoints.@Nullable Request admitted(HttpRequest request, @Nullable String parameter, ByteBuf body,
            Executor loop) {
        Coordinator coordinator = entrance.lifecycle().coordinator();
        if (coordinator == null) {
            return null;
        }
        RequestHeaders headers = headers(request);
        for (Layer layer : layers) {
            if (!layer.handsOn(headers)) {
                return null;
            }
        }
        return new Endpoints.Request(coordinator, null, parameter, headers, ByteBufUtil.getBytes(body), loop, readers);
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
