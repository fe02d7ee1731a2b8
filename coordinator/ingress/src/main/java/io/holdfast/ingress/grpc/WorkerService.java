package io.holdfast.ingress.grpc;

import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.holdfast.admission.access.Session;
import io.holdfast.api.ErrorCode;
import io.holdfast.delivery.stream.SessionHost;
import io.holdfast.delivery.stream.WorkerSession;
import io.holdfast.ingress.http.GrpcMessages;
import io.holdfast.rpc.v1.PoolFrame;
import io.holdfast.rpc.v1.WorkerFrame;
import io.holdfast.rpc.v1.WorkersGrpc;
import java.util.List;
import java.util.function.Function;

/**
 * Accepts the streams of workers. They last until the server closes its port, because requests that wait for the end of a transaction still
 * need calls.
 */
public final class WorkerService extends WorkersGrpc.WorkersImplBase {

    /** Prefix of the paths of its calls: each node has its own workers. */
    public static final String PATH = "/" + WorkersGrpc.SERVICE_NAME + "/";
    /** Results are a word or a short error each. */
    private static final int MAX_FRAME_BYTES = 8 << 20;

    private final SessionHost host;

    public WorkerService(SessionHost host) {
        this.host = host;
    }

    public void bind(ServerBuilder server) {
        new GrpcMessages(MAX_FRAME_BYTES).bind(server, List.of(this), Function.identity());
    }

    @Override
    public StreamObserver<WorkerFrame> work(StreamObserver<PoolFrame> observer) {
        ServiceRequestContext context = ServiceRequestContext.current();
        context.clearRequestTimeout();
        // A stream has no fixed length; the slots limit the data in transfer.
        context.setMaxRequestLength(0);
        Session caller = Session.of(context);
        WorkerSession session = new WorkerSession(host, caller.principal(),
                why -> caller.recordDenial(ErrorCode.FORBIDDEN, why), (ServerCallStreamObserver<PoolFrame>) observer,
                context.eventLoop());
        session.start();
        caller.onRevoked(context, session::revoke);
        return session;
    }
}
