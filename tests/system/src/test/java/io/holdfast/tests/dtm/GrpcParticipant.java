package io.holdfast.tests.dtm;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.Server;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.holdfast.tests.process.Participant;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/** As {@link Participant}, over gRPC: it has every method, and answers with the status that means the same. */
final class GrpcParticipant implements AutoCloseable {

    private static final Context.Key<Metadata> METADATA = Context.key("metadata");

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Participant.Behaviour behaviour;
    private final Server server;

    GrpcParticipant(Participant.Behaviour behaviour) throws IOException {
        this.behaviour = behaviour;
        this.server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .executor(threads).fallbackHandlerRegistry(new HandlerRegistry() {
                    @Override
                    public ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
                        return method(name);
                    }
                }).build().start();
    }

    String authority() {
        return "127.0.0.1:" + server.getPort();
    }

    private ServerMethodDefinition<byte[], byte[]> method(String name) {
        ServerCallHandler<byte[], byte[]> handler = ServerCalls
                .asyncUnaryCall((message, observer) -> answer(name, message, observer));
        return ServerMethodDefinition.create(
                MethodDescriptor.newBuilder(BYTES, BYTES).setType(MethodDescriptor.MethodType.UNARY)
                        .setFullMethodName(name).build(),
                (call, headers) -> Contexts.interceptCall(Context.current().withValue(METADATA, headers), call, headers,
                        handler));
    }

    private void answer(String name, byte[] message, StreamObserver<byte[]> observer) {
        try {
            int status = behaviour.answer(new Participant.Call(header("gid"), header("branch_id"), header("op"),
                    "/" + name, header("trans_type"), "POST", new String(message, StandardCharsets.UTF_8)));
            if (status == 200) {
                observer.onNext(new byte[0]);
                observer.onCompleted();
            } else {
                Status refusal = switch (status) {
                    case 409 -> Status.ABORTED;
                    case 425 -> Status.FAILED_PRECONDITION;
                    default -> Status.INTERNAL;
                };
                observer.onError(refusal.withDescription("as told").asException());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static String header(String name) {
        String value = METADATA.get().get(Metadata.Key.of("dtm-" + name, Metadata.ASCII_STRING_MARSHALLER));
        return value == null ? "" : value;
    }

    private static final Marshaller<byte[]> BYTES = new Marshaller<>() {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    };

    @Override
    public void close() {
        server.shutdownNow();
        threads.shutdownNow();
    }
}
