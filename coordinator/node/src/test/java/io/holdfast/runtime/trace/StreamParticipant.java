package io.holdfast.runtime.trace;

import static io.holdfast.testkit.Conditions.eventually;

import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.holdfast.delivery.stream.WireCalls;
import io.holdfast.engine.Participants.Call;
import io.holdfast.rpc.v1.OfferedBranch;
import io.holdfast.rpc.v1.PoolFrame;
import io.holdfast.rpc.v1.WorkerCall;
import io.holdfast.rpc.v1.WorkerFrame;
import io.holdfast.rpc.v1.WorkerHello;
import io.holdfast.rpc.v1.WorkerPing;
import io.holdfast.rpc.v1.WorkerResult;
import io.holdfast.rpc.v1.WorkerSuccess;
import io.holdfast.rpc.v1.WorkersGrpc;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A connected service, or without branches a worker, whose calls all succeed. */
final class StreamParticipant implements StreamObserver<PoolFrame>, AutoCloseable {

    final Queue<Call> calls = new ConcurrentLinkedQueue<>();

    private final ScheduledExecutorService pings = Executors.newSingleThreadScheduledExecutor();
    private final StreamObserver<WorkerFrame> server;
    private volatile boolean isReady;

    StreamParticipant(ManagedChannel channel, String... branches) {
        server = WorkersGrpc.newStub(channel).work(this);
        WorkerHello.Builder hello = WorkerHello.newBuilder().setClientVersion("test").setName("shop").setSlots(8);
        for (String branch : branches) {
            hello.addBranches(OfferedBranch.newBuilder().setName(branch).setFence("a"));
        }
        send(WorkerFrame.newBuilder().setHello(hello));
        var unused = pings.scheduleAtFixedRate(
                () -> send(WorkerFrame.newBuilder().setPing(WorkerPing.newBuilder().setNumber(1))), 0, 100,
                TimeUnit.MILLISECONDS);
        eventually(() -> isReady);
    }

    private synchronized void send(WorkerFrame.Builder frame) {
        server.onNext(frame.build());
    }

    @Override
    public void onNext(PoolFrame frame) {
        if (frame.getHeardPing() > 0) {
            isReady = true;
        }
        for (WorkerCall call : frame.getCallsList()) {
            calls.add(WireCalls.call(call));
            send(WorkerFrame.newBuilder().addResults(WorkerResult.newBuilder().setCallId(call.getCallId())
                    .setSuccess(WorkerSuccess.getDefaultInstance())));
        }
    }

    @Override
    public void onError(Throwable gone) {
        close();
    }

    @Override
    public void onCompleted() {
        close();
    }

    @Override
    public void close() {
        pings.shutdownNow();
    }
}
