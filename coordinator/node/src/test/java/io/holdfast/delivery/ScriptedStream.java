package io.holdfast.delivery;

import static io.holdfast.testkit.Conditions.eventually;

import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.holdfast.rpc.v1.DescribeRequest;
import io.holdfast.rpc.v1.PoolFrame;
import io.holdfast.rpc.v1.WorkerCall;
import io.holdfast.rpc.v1.WorkerFrame;
import io.holdfast.rpc.v1.WorkerHello;
import io.holdfast.rpc.v1.WorkerPing;
import io.holdfast.rpc.v1.WorkerResult;
import io.holdfast.rpc.v1.WorkerSuccess;
import io.holdfast.rpc.v1.WorkersGrpc;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A participant stream that responds as the test says. */
class ScriptedStream implements StreamObserver<PoolFrame> {

    final BlockingQueue<WorkerCall> calls = new LinkedBlockingQueue<>();
    final BlockingQueue<DescribeRequest> queries = new LinkedBlockingQueue<>();
    final CompletableFuture<Status> end = new CompletableFuture<>();
    private final StreamObserver<WorkerFrame> to;
    private final Future<?> pinging;
    private volatile boolean isReady;

    /** Returns when the server has accepted or refused the hello. */
    ScriptedStream(Channel channel, ScheduledExecutorService pings, WorkerHello.Builder hello) {
        to = WorkersGrpc.newStub(channel).work(this);
        send(WorkerFrame.newBuilder().setHello(hello));
        pinging = pings.scheduleAtFixedRate(
                () -> send(WorkerFrame.newBuilder().setPing(WorkerPing.newBuilder().setNumber(1))), 0, 100,
                TimeUnit.MILLISECONDS);
        eventually(() -> isReady || end.isDone());
    }

    synchronized void send(WorkerFrame.Builder frame) {
        to.onNext(frame.build());
    }

    WorkerCall next() throws InterruptedException {
        return Objects.requireNonNull(calls.poll(30, TimeUnit.SECONDS), "no call has arrived");
    }

    void respond(WorkerCall call, WorkerResult.Builder result) {
        send(WorkerFrame.newBuilder().addResults(result.setCallId(call.getCallId())));
    }

    WorkerCall succeed(WorkerCall call) {
        respond(call, WorkerResult.newBuilder().setSuccess(WorkerSuccess.getDefaultInstance()));
        return call;
    }

    synchronized void complete() {
        pinging.cancel(false);
        to.onCompleted();
    }

    @Override
    public void onNext(PoolFrame frame) {
        if (frame.getHeardPing() > 0) {
            isReady = true;
        }
        if (frame.hasDescribe()) {
            queries.add(frame.getDescribe());
        }
        calls.addAll(frame.getCallsList());
    }

    @Override
    public void onError(Throwable error) {
        end.complete(Status.fromThrowable(error));
    }

    @Override
    public void onCompleted() {
        end.complete(Status.OK);
    }
}
