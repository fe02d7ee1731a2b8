package io.holdfast.ingress.http;

import com.google.protobuf.Message;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.ContentTooLargeException;
import com.linecorp.armeria.common.ExchangeType;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.grpc.GrpcSerializationFormats;
import com.linecorp.armeria.common.util.Exceptions;
import com.linecorp.armeria.common.util.SafeCloseable;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.RoutingContext;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import com.linecorp.armeria.server.SimpleDecoratingHttpService;
import com.linecorp.armeria.server.grpc.GrpcService;
import com.linecorp.armeria.server.grpc.GrpcServiceBuilder;
import io.grpc.BindableService;
import io.grpc.Codec;
import io.grpc.Decompressor;
import io.grpc.DecompressorRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.holdfast.api.ErrorCode;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.protocol.GrpcCodes;
import io.holdfast.protocol.GrpcRefusal;
import io.netty.util.AttributeKey;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Serves gRPC services within the budgets of {@link ClientMemory}. The framework would collect, inflate and parse a message before anything
 * could count it. Here it only delivers the bytes; each later step is counted before it is taken, and large messages leave the event loop.
 */
public final class GrpcMessages {

    private static final Metadata.Key<String> CODE = Metadata.Key.of(GrpcRefusal.CODE_HEADER,
            Metadata.ASCII_STRING_MARSHALLER);
    /** Set when a stream has delivered a message: an error code would then read as the rejection of its pending requests. */
    private static final AttributeKey<Boolean> HAS_BEGUN = AttributeKey.valueOf(GrpcMessages.class, "begun");
    /** Of the header and the trailer. */
    private static final int LEAST_GZIP_BYTES = 18;

    private static final MethodDescriptor.Marshaller<byte[]> BYTES = new MethodDescriptor.Marshaller<>() {

        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream message) {
            try {
                byte[] bytes = new byte[message.available()];
                new DataInputStream(message).readFully(bytes);
                return bytes;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    };

    /** Leaves the message as it is. No protobuf message begins like gzip data: its first tag would have the undefined wire type 7. */
    private static final Decompressor GZIP_LATER = new Decompressor() {

        @Override
        public String getMessageEncoding() {
            return "gzip";
        }

        @Override
        public InputStream decompress(InputStream compressed) {
            return compressed;
        }
    };

    private final int maxBytes;

    /** @param maxBytes limit for one message, compressed or not */
    public GrpcMessages(int maxBytes) {
        this.maxBytes = maxBytes;
    }

    public void bind(ServerBuilder server, List<BindableService> services,
            Function<HttpService, HttpService> decorator) {
        GrpcServiceBuilder grpc = GrpcService.builder().supportedSerializationFormats(GrpcSerializationFormats.PROTO)
                .maxRequestMessageLength(maxBytes)
                .decompressorRegistry(
                        DecompressorRegistry.emptyInstance().with(GZIP_LATER, true).with(Codec.Identity.NONE, false))
                .exceptionHandler((context, status, cause, metadata) -> {
                    // The framework has this status only for a message that exceeds its size limit.
                    ApiProblem problem = status.getCode() == Status.Code.RESOURCE_EXHAUSTED
                            || cause instanceof ContentTooLargeException
                            || cause.getCause() instanceof ContentTooLargeException
                                    ? ApiProblem.requestTooLarge(maxBytes)
                                    : problem(cause);
                    return problem == null ? status : status(problem, context.hasAttr(HAS_BEGUN), metadata);
                });
        for (BindableService service : services) {
            ServerServiceDefinition typed = service.bindService();
            ServerServiceDefinition.Builder raw = ServerServiceDefinition
                    .builder(typed.getServiceDescriptor().getName());
            typed.getMethods().forEach(method -> raw.addMethod(fromBytes(method)));
            grpc.addService(raw.build());
        }
        server.service(grpc.build(), inner -> decorator.apply(new AsItArrives(inner)));
    }

    /** The framework aborts a call whose input fails before its message is complete, instead of sending the status. */
    static AggregatedHttpResponse answer(StatusRuntimeException aborted) {
        Metadata trailers = aborted.getTrailers();
        return AggregatedHttpResponse
                .of(GrpcRefusal.ending(aborted.getStatus(), trailers == null ? null : trailers.get(CODE)));
    }

    /** Null unless the failure rejects a message. */
    private static @Nullable ApiProblem problem(Throwable failure) {
        for (Throwable cause : new Throwable[]{failure, failure.getCause()}) {
            if (cause instanceof ApiProblem problem) {
                return problem;
            }
            if (cause instanceof RequestBodies.Refused) {
                return new ApiProblem(ErrorCode.OVERLOADED, RequestBodies.Refused.NO_ROOM, null, null);
            }
        }
        return null;
    }

    private static Status status(ApiProblem problem, boolean hasBegun, Metadata metadata) {
        if (!hasBegun) {
            metadata.discardAll(CODE);
            metadata.put(CODE, problem.code().wireName());
        }
        return GrpcCodes.of(problem.code()).toStatus().withDescription(problem.said());
    }

    private <I, O> ServerMethodDefinition<byte[], O> fromBytes(ServerMethodDefinition<I, O> method) {
        MethodDescriptor<I, O> typed = method.getMethodDescriptor();
        return ServerMethodDefinition.create(typed.toBuilder(BYTES, typed.getResponseMarshaller()).build(),
                (call, headers) -> {
                    // A call only sends; nothing in it depends on the type of its requests.
                    @SuppressWarnings("unchecked")
                    ServerCall<I, O> same = (ServerCall<I, O>) (ServerCall<?, O>) call;
                    return new Decoder<>(typed, call, method.getServerCallHandler().startCall(same, headers));
                });
    }

    /** Makes the framework pass on the parts of a unary request as they arrive, instead of collecting them before the first filter. */
    private static final class AsItArrives extends SimpleDecoratingHttpService {

        AsItArrives(HttpService delegate) {
            super(delegate);
        }

        @Override
        public HttpResponse serve(ServiceRequestContext context, HttpRequest request) throws Exception {
            return unwrap().serve(context, request);
        }

        @Override
        public ExchangeType exchangeType(RoutingContext routing) {
            return super.exchangeType(routing).isResponseStreaming()
                    ? ExchangeType.BIDI_STREAMING
                    : ExchangeType.REQUEST_STREAMING;
        }
    }

    /** Decodes the messages of one call, in their order. Owned by its event loop. */
    private final class Decoder<I> extends ServerCall.Listener<byte[]> {

        private final ServiceRequestContext context = ServiceRequestContext.current();
        private final RequestMemory memory = RequestMemory.of(context);
        private final Message prototype;
        private final boolean isStream;
        private final ServerCall<?, ?> call;
        private final ServerCall.Listener<I> listener;
        private CompletableFuture<?> delivered = CompletableFuture.completedFuture(null);
        private boolean isOver;

        Decoder(MethodDescriptor<I, ?> method, ServerCall<?, ?> call, ServerCall.Listener<I> listener) {
            this.prototype = (Message) Objects.requireNonNull(
                    ((MethodDescriptor.PrototypeMarshaller<I>) method.getRequestMarshaller()).getMessagePrototype());
            this.isStream = !method.getType().clientSendsOneMessage();
            this.call = call;
            this.listener = listener;
        }

        @Override
        public void onMessage(byte[] bytes) {
            CompletableFuture<?> earlier = delivered;
            CompletableFuture<Void> next = new CompletableFuture<>();
            delivered = next;
            var unused = earlier.thenCompose(done -> plain(bytes)).thenCompose(this::parsed).thenAccept(this::deliver)
                    .whenComplete((done, failure) -> {
                        if (failure != null) {
                            fail(Exceptions.peel(failure));
                        }
                        next.complete(null);
                    });
        }

        private CompletableFuture<byte[]> plain(byte[] bytes) {
            ByteBuffer gzip = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
            if (bytes.length < LEAST_GZIP_BYTES || gzip.getChar(0) != GZIPInputStream.GZIP_MAGIC) {
                return CompletableFuture.completedFuture(bytes);
            }
            // The trailer states the size, but only that of the last member, and a client can lie.
            long statedBytes = Integer.toUnsignedLong(gzip.getInt(bytes.length - Integer.BYTES));
            if (statedBytes > maxBytes) {
                throw ApiProblem.requestTooLarge(maxBytes);
            }
            return inflated(bytes, (int) statedBytes);
        }

        private CompletableFuture<byte[]> inflated(byte[] compressed, int mostBytes) {
            return step((long) compressed.length + mostBytes, () -> {
                try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(compressed))) {
                    return in.readNBytes(mostBytes + 1);
                }
            }).thenCompose(bytes -> {
                if (bytes.length > maxBytes) {
                    throw ApiProblem.requestTooLarge(maxBytes);
                }
                return bytes.length > mostBytes
                        ? inflated(compressed, maxBytes)
                        : CompletableFuture.completedFuture(bytes);
            });
        }

        private CompletableFuture<Message> parsed(byte[] bytes) {
            return step(bytes.length, () -> ProtobufWeight.of(prototype.getDescriptorForType(), bytes))
                    .thenCompose(weight -> step(bytes.length + weight,
                            () -> prototype.getParserForType().parseFrom(bytes)));
        }

        /** Reserves the memory for some work, and does it on a thread that has the time. The result arrives on the event loop. */
        private <T> CompletableFuture<T> step(long bytes, Callable<T> work) {
            if (isOver) {
                return CompletableFuture.failedFuture(Status.CANCELLED.asException());
            }
            memory.holdMessage(bytes);
            return bytes <= Endpoints.MAX_BYTES_ON_EVENT_LOOP
                    ? CompletableFuture.completedFuture(run(work))
                    : memory.keptUntil(CompletableFuture.supplyAsync(() -> run(work), context.blockingTaskExecutor()))
                            .whenCompleteAsync((result, failure) -> {
                            }, context.eventLoop());
        }

        private <T> T run(Callable<T> work) {
            try {
                return work.call();
            } catch (IOException e) {
                throw new ApiProblem(ErrorCode.INVALID, "the message is not a valid "
                        + prototype.getDescriptorForType().getName() + ": " + e.getMessage(), null, null);
            } catch (Exception e) {
                throw new CompletionException(e);
            }
        }

        @SuppressWarnings("unchecked")
        private void deliver(Message message) {
            if (isOver) {
                return;
            }
            if (isStream) {
                context.setAttr(HAS_BEGUN, true);
                // First, because the listener asks for the next message. A stream counts what it keeps.
                memory.holdMessage(0);
            }
            try (SafeCloseable _ = context.push()) {
                listener.onMessage((I) message);
            }
        }

        private void fail(Throwable why) {
            if (!isOver) {
                isOver = true;
                Metadata metadata = new Metadata();
                ApiProblem problem = problem(why);
                call.close(problem == null
                        ? Status.INTERNAL.withDescription(ErrorAnswers.logged(context.path(), why))
                        : status(problem, context.hasAttr(HAS_BEGUN), metadata), metadata);
                listener.onCancel();
            }
        }

        @Override
        public void onHalfClose() {
            var unused = delivered.thenRun(() -> {
                try (SafeCloseable _ = context.push()) {
                    if (!isOver) {
                        listener.onHalfClose();
                    }
                } catch (RuntimeException e) {
                    fail(e);
                }
            });
        }

        @Override
        public void onCancel() {
            end(listener::onCancel);
        }

        @Override
        public void onComplete() {
            end(listener::onComplete);
        }

        private void end(Runnable told) {
            if (!isOver) {
                isOver = true;
                told.run();
            }
        }

        @Override
        public void onReady() {
            listener.onReady();
        }
    }
}
