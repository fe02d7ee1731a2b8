package io.holdfast.ingress.http;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.AggregationOptions;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpObject;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpResponseDuplicator;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.stream.StreamMessageWrapper;
import com.linecorp.armeria.common.stream.SubscriptionOption;
import com.linecorp.armeria.unsafe.PooledObjects;
import io.holdfast.api.ErrorCode;
import io.holdfast.protocol.Answers;
import io.holdfast.protocol.GrpcRefusal;
import io.netty.util.concurrent.EventExecutor;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Subscriber;
import org.reactivestreams.Subscription;

/**
 * Counts a response until it is written. If there is no room, a whole response is replaced by an error, and a streamed one ends with its
 * connection. Owned by the event loop of its request.
 */
final class CountedResponse extends StreamMessageWrapper<HttpObject> implements HttpResponse {

    private final RequestHeaders request;
    private final RequestMemory memory;

    CountedResponse(HttpResponse response, RequestHeaders request, RequestMemory memory) {
        super(response);
        this.request = request;
        this.memory = memory;
    }

    @Override
    @SuppressWarnings("unchecked")
    public CompletableFuture<AggregatedHttpResponse> aggregate(AggregationOptions options) {
        return super.aggregate(options);
    }

    @Override
    public HttpResponseDuplicator toDuplicator() {
        return HttpResponse.super.toDuplicator();
    }

    @Override
    public HttpResponseDuplicator toDuplicator(EventExecutor executor) {
        return HttpResponse.super.toDuplicator(executor);
    }

    @Override
    public CompletableFuture<List<HttpObject>> collect(EventExecutor executor, SubscriptionOption... options) {
        return super.collect(executor, options).thenCompose(parts -> {
            long bytes = 0;
            for (HttpObject part : parts) {
                bytes += part instanceof HttpData data ? data.length() : 0;
            }
            if (memory.holdOutput(bytes)) {
                return CompletableFuture.completedFuture(parts);
            }
            parts.forEach(PooledObjects::close);
            memory.holdOutput(0);
            return GrpcRefusal.of(request, dropped()).collect(executor, options);
        });
    }

    private AggregatedHttpResponse dropped() {
        return Answers.error(request.method() == HttpMethod.GET ? ErrorCode.OVERLOADED : ErrorCode.UNKNOWN_OUTCOME,
                "the response was dropped, because too many large responses are waiting to be read; retry later", null);
    }

    @Override
    public void subscribe(Subscriber<? super HttpObject> subscriber, EventExecutor executor,
            SubscriptionOption... options) {
        super.subscribe(new Counter(subscriber), executor, options);
    }

    /** The framework asks for the next part when it has written the previous one. */
    private final class Counter implements Subscriber<HttpObject>, Subscription {

        private final Subscriber<? super HttpObject> writer;
        private @Nullable Subscription source;

        Counter(Subscriber<? super HttpObject> writer) {
            this.writer = writer;
        }

        @Override
        public void onSubscribe(Subscription subscription) {
            source = subscription;
            writer.onSubscribe(this);
        }

        @Override
        public void onNext(HttpObject part) {
            long bytes = switch (part) {
                case HttpData data -> data.length();
                case ResponseHeaders headers when request.method() != HttpMethod.HEAD ->
                    Math.max(0, headers.contentLength());
                default -> 0;
            };
            if (!memory.holdOutput(bytes)) {
                memory.evict();
            }
            writer.onNext(part);
        }

        @Override
        public void onError(Throwable failure) {
            writer.onError(failure);
        }

        @Override
        public void onComplete() {
            writer.onComplete();
        }

        @Override
        public void request(long parts) {
            memory.written();
            Objects.requireNonNull(source).request(parts);
        }

        @Override
        public void cancel() {
            Objects.requireNonNull(source).cancel();
        }
    }
}
