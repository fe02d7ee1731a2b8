package io.holdfast.client.internal.remote;

import com.google.protobuf.ByteString;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.holdfast.api.Operation;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.api.internal.KindHeader;
import io.holdfast.api.internal.Lease;
import io.holdfast.api.internal.Pings;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.client.internal.link.Batches;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.Participant;
import io.holdfast.client.internal.link.TraceContext;
import io.holdfast.rpc.v1.InstanceReport;
import io.holdfast.rpc.v1.OfferedBranch;
import io.holdfast.rpc.v1.PoolFrame;
import io.holdfast.rpc.v1.PoolWelcome;
import io.holdfast.rpc.v1.WorkerCall;
import io.holdfast.rpc.v1.WorkerDetail;
import io.holdfast.rpc.v1.WorkerFrame;
import io.holdfast.rpc.v1.WorkerHandedBack;
import io.holdfast.rpc.v1.WorkerHeader;
import io.holdfast.rpc.v1.WorkerHello;
import io.holdfast.rpc.v1.WorkerPing;
import io.holdfast.rpc.v1.WorkerResult;
import io.holdfast.rpc.v1.WorkerSuccess;
import io.holdfast.rpc.v1.WorkerTrouble;
import io.holdfast.rpc.v1.WorkerUnknown;
import io.holdfast.rpc.v1.WorkersGrpc;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The stream with one node. A call begins only within the lease that began when the last acknowledged ping was sent: after that the node may
 * have given the call to another instance. The event loop of the connection hands calls to their threads, which send the
 * results. Connecting, pings and reports happen on one other thread.
 */
final class ParticipantStream {

    private static final Logger LOG = LoggerFactory.getLogger(ParticipantStream.class);
    private static final long FIRST_RETRY_MILLIS = 100;
    private static final long LAST_RETRY_MILLIS = 2_000;
    private static final int DEFAULT_PING_MILLIS = 500;
    private static final int REPORT_INTERVAL_SECONDS = 5;
    private static final int MOST_PER_FRAME = 1_000;
    private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Node node;
    private final RemoteSettings settings;
    private final Map<String, Participant> participants;
    private final @Nullable StreamDiagnostics diagnostics;
    private final ExecutorService callers;
    private final ScheduledExecutorService loop;
    /** Shared by the operations that run in batches. */
    private final Semaphore extraThreads;
    private final CountDownLatch ended = new CountDownLatch(1);
    private @Nullable Connection connection;
    private volatile boolean isOpen;
    private boolean wasOpen;
    private volatile boolean leaving;
    private long retryMillis = FIRST_RETRY_MILLIS;
    private String lastProblem = "";

    ParticipantStream(Node node, RemoteSettings settings, Map<String, Participant> participants,
            @Nullable StreamDiagnostics diagnostics, ExecutorService callers, ScheduledExecutorService loop) {
        this.node = node;
        this.settings = settings;
        this.participants = participants;
        this.diagnostics = diagnostics;
        this.callers = callers;
        this.loop = loop;
        this.extraThreads = new Semaphore(Math.max(1, settings.slots() / 2));
    }

    void start() {
        onLoop(this::connect);
    }

    boolean isOpenTo(Node which) {
        return isOpen && which == node;
    }

    /** Asks for no more calls. Those that run are answered. */
    void leave() {
        onLoop(() -> {
            leaving = true;
            if (connection != null) {
                connection.send(WorkerFrame.newBuilder().setLeaving(true).build());
            }
            if (!isOpen) {
                ended.countDown();
            }
        });
    }

    /**
     * Waits after {@link #leave} until the node has ended the stream. It does so when it has every response, also to the calls that were on
     * their way here.
     */
    void awaitEnd(long untilNanos) throws InterruptedException {
        if (!ended.await(untilNanos - System.nanoTime(), TimeUnit.NANOSECONDS)) {
            LOG.debug("{} did not close the stream; it will retry calls whose responses were lost", node);
        }
    }

    private void onLoop(Runnable action) {
        try {
            loop.execute(action);
        } catch (RejectedExecutionException e) {
            // Closed: nobody needs it any more.
        }
    }

    private void connect() {
        if (leaving) {
            return;
        }
        WorkerHello.Builder hello = WorkerHello.newBuilder().setName(settings.name()).setService(settings.name())
                .setSlots(settings.slots()).setClientVersion(ClientVersion.CURRENT);
        for (Participant participant : participants.values()) {
            hello.addBranches(OfferedBranch.newBuilder().setName(participant.branch()).setFence(participant.fence())
                    .setImplementation(participant.implementation())
                    .setConfirmBatch(batchSize(participant, Operation.CONFIRM))
                    .setCancelBatch(batchSize(participant, Operation.CANCEL))
                    .setActionBatch(batchSize(participant, Operation.ACTION)));
        }
        Connection next = new Connection();
        connection = next;
        // Receiving a frame neither blocks nor runs application code, so the event loop can do it.
        WorkersGrpc.newStub(node.channel()).withExecutor(Runnable::run).work(next);
        next.send(WorkerFrame.newBuilder().setHello(hello).build());
        next.ping();
    }

    private static int batchSize(Participant participant, Operation operation) {
        Batches batches = participant.batches(operation);
        return batches == null ? 0 : batches.size();
    }

    private void retry(String why) {
        if (!why.equals(lastProblem)) {
            lastProblem = why;
            // Before the first connection this is no news: the coordinator may be started later.
            LOG.atLevel(wasOpen ? Level.WARN : Level.INFO).addArgument(node).addArgument(why)
                    .log("Participants cannot receive calls from {}: {}. Reconnecting");
        }
        var unused = loop.schedule(this::connect, retryMillis, TimeUnit.MILLISECONDS);
        retryMillis = Math.min(LAST_RETRY_MILLIS, retryMillis * 2);
    }

    private void lost(Connection which, String why) {
        if (which == connection) {
            isOpen = false;
            connection = null;
            which.isOver = true;
            if (leaving) {
                ended.countDown();
            } else {
                retry(why);
            }
        }
    }

    /** Each call gets a thread, unless it joins a batch. */
    private void begin(Connection from, List<WorkerCall> calls) {
        for (WorkerCall call : calls) {
            Participant participant = participant(call);
            if (participant == null || !from.queueForBatch(participant, call)) {
                run(from, call);
            }
        }
        from.queues.values().forEach(BatchQueue::dispatch);
    }

    private void run(Connection from, WorkerCall call) {
        Lease lease = from.lease;
        if (from.mayBegin(lease)) {
            try {
                callers.execute(() -> {
                    from.add(call, lease.isValid(System.nanoTime()) ? result(call) : handedBack());
                    // On busy processors, other calls end first and share the frame. On idle ones, this returns at once.
                    Thread.yield();
                    from.flush();
                });
                return;
            } catch (RejectedExecutionException e) {
                // It is closing.
            }
        }
        from.add(call, handedBack());
        from.flush();
    }

    private static WorkerResult.Builder handedBack() {
        return WorkerResult.newBuilder().setHandedBack(WorkerHandedBack.getDefaultInstance());
    }

    private @Nullable Participant participant(WorkerCall call) {
        BranchAddress address = BranchAddress.tryParse(call.getUrl());
        return address == null ? null : participants.get(address.name());
    }

    private WorkerResult.Builder result(WorkerCall call) {
        Participant participant = participant(call);
        Operation operation = operation(call);
        if (participant == null || operation == null) {
            return unknown("this service does not implement " + call.getOperation() + " of " + call.getUrl());
        }
        return result(participant.call(request(call, operation)));
    }

    private static BranchRequest request(WorkerCall call, Operation operation) {
        return new BranchRequest(call.getGid(), call.getBranchId(), operation, call.getUrl(),
                call.getBody().toByteArray(), Duration.ofMillis(Math.max(1, call.getTimeoutMillis())),
                TraceContext.of(call.getTraceparent(), name -> header(call, name)),
                KindHeader.MESSAGE.equals(header(call, KindHeader.NAME)));
    }

    private static @Nullable String header(WorkerCall call, String name) {
        for (int i = 0; i < call.getHeadersCount(); i++) {
            WorkerHeader header = call.getHeaders(i);
            if (header.getName().equalsIgnoreCase(name)) {
                return header.getValue();
            }
        }
        return null;
    }

    /** Null if this version does not know it. */
    private static @Nullable Operation operation(WorkerCall call) {
        return switch (call.getOperation()) {
            case OPERATION_TRY -> Operation.TRY;
            case OPERATION_CONFIRM -> Operation.CONFIRM;
            case OPERATION_CANCEL -> Operation.CANCEL;
            case OPERATION_ACTION -> Operation.ACTION;
            case OPERATION_COMPENSATE -> Operation.COMPENSATE;
            case OPERATION_UNSPECIFIED, UNRECOGNIZED -> null;
        };
    }

    private static WorkerResult.Builder unknown(String why) {
        return WorkerResult.newBuilder().setUnknown(WorkerUnknown.newBuilder()
                .setTrouble(WorkerTrouble.WORKER_TROUBLE_UNEXPECTED_ANSWER).setDetail(why));
    }

    private static WorkerResult.Builder result(Answer answer) {
        if (answer instanceof Answer.Done done) {
            WorkerSuccess.Builder success = WorkerSuccess.newBuilder().setAlreadyDone(done.before());
            byte[] value = done.result();
            if (value != null) {
                success.setResult(ByteString.copyFrom(value));
            }
            return WorkerResult.newBuilder().setSuccess(success);
        }
        if (answer instanceof Answer.Rejected no) {
            return WorkerResult.newBuilder().setFailure(WorkerDetail.newBuilder()
                    .setCode(no.toldCode()).setDetail(no.why()));
        }
        if (answer instanceof Answer.Ongoing ongoing) {
            Duration askAgain = ongoing.askAgain();
            return WorkerResult.newBuilder().setOngoing(WorkerDetail.newBuilder()
                    .setAskAgainMillis(askAgain == null ? 0 : askAgain.toMillis()));
        }
        return unknown(((Answer.Failed) answer).why());
    }

    private record QueuedCall(Connection from, long id, BranchRequest request,
            Lease lease) implements BatchQueue.Call {

        @Override
        public boolean mayBegin() {
            return from.mayBegin(lease);
        }

        @Override
        public void end(@Nullable Answer answer) {
            from.results.add((answer == null ? handedBack() : result(answer)).setCallId(id).build());
        }
    }

    /** One connection. */
    private final class Connection implements ClientResponseObserver<WorkerFrame, PoolFrame> {
        private final Pings pings = new Pings();
        private final Queue<WorkerResult> results = new ConcurrentLinkedQueue<>();
        private final Queue<WorkerFrame> controlFrames = new ConcurrentLinkedQueue<>();
        private final AtomicBoolean isSending = new AtomicBoolean();
        private volatile @Nullable ClientCallStreamObserver<WorkerFrame> to;
        /** Used only while a frame is received. Each call keeps the lease with which it arrived. */
        private Lease lease = Lease.NONE;
        /** Used only while a frame is received. */
        private final Map<Batches, BatchQueue> queues = new HashMap<>();
        private int leaseMillis;
        private int pingMillis = DEFAULT_PING_MILLIS;
        private volatile long heardNanos = System.nanoTime();
        private volatile boolean isOver;
        private @Nullable InstanceReport reported;

        @Override
        public void beforeStart(ClientCallStreamObserver<WorkerFrame> stream) {
            to = stream;
        }

        @Override
        public void onNext(PoolFrame frame) {
            heardNanos = System.nanoTime();
            if (frame.hasWelcome()) {
                leaseMillis = frame.getWelcome().getLeaseMillis();
                onLoop(() -> welcomed(frame.getWelcome()));
            }
            synchronized (pings) {
                lease = pings.heard(frame.getHeardPing(), leaseMillis, lease);
            }
            begin(this, frame.getCallsList());
            if (frame.hasDescribe()) {
                diagnose(source -> source.describe(frame.getDescribe()),
                        reply -> send(WorkerFrame.newBuilder().setDescription(reply).build()));
            }
        }

        @Override
        public void onError(Throwable failure) {
            onLoop(() -> lost(this, String.valueOf(failure.getMessage())));
        }

        @Override
        public void onCompleted() {
            onLoop(() -> lost(this, "the node closed the stream"));
        }

        private boolean mayBegin(Lease onArrival) {
            return !leaving && onArrival.isValid(System.nanoTime());
        }

        /** Returns false unless the participant runs this operation in batches. */
        private boolean queueForBatch(Participant participant, WorkerCall call) {
            Operation operation = operation(call);
            Batches batches = operation == null ? null : participant.batches(operation);
            if (operation == null || batches == null) {
                return false;
            }
            queues.computeIfAbsent(batches,
                    key -> new BatchQueue(participant, batches, extraThreads, callers, loop, this::flush))
                    .add(new QueuedCall(this, call.getCallId(), request(call, operation), lease));
            return true;
        }

        private void welcomed(PoolWelcome welcome) {
            isOpen = true;
            wasOpen = true;
            pingMillis = Math.max(1, welcome.getPingMillis());
            retryMillis = FIRST_RETRY_MILLIS;
            lastProblem = "";
            if (welcome.getAcceptsReports()) {
                report();
            }
        }

        private void report() {
            diagnose(StreamDiagnostics::report, current -> {
                if (current.isPresent() && !current.get().equals(reported)) {
                    reported = current.get();
                    send(WorkerFrame.newBuilder().setReport(reported).build());
                }
                var unused = loop.schedule(this::report, REPORT_INTERVAL_SECONDS, TimeUnit.SECONDS);
            });
        }

        /** Runs a query on another thread, where it cannot delay pings, and handles its result on the loop. */
        private <T> void diagnose(Function<StreamDiagnostics, T> query, Consumer<T> handler) {
            StreamDiagnostics source = diagnostics;
            if (source == null || isOver) {
                return;
            }
            try {
                callers.execute(() -> {
                    T result = query.apply(source);
                    onLoop(() -> handler.accept(result));
                });
            } catch (RejectedExecutionException e) {
                // The client is closing. The node fails its queries when the stream ends.
            }
        }

        /** Results that are there at the next {@link #flush} share a frame. Called by any thread. */
        private void add(WorkerCall call, WorkerResult.Builder result) {
            results.add(result.setCallId(call.getCallId()).build());
        }

        private void send(WorkerFrame frame) {
            controlFrames.add(frame);
            flush();
        }

        /** The thread that finds nobody sending sends for all. */
        private void flush() {
            while (!(controlFrames.isEmpty() && results.isEmpty()) && isSending.compareAndSet(false, true)) {
                try {
                    WorkerFrame control = controlFrames.poll();
                    if (control != null) {
                        write(control);
                    } else if (!results.isEmpty()) {
                        write(nextResults());
                    }
                } finally {
                    isSending.set(false);
                }
            }
        }

        private WorkerFrame nextResults() {
            WorkerFrame.Builder frame = WorkerFrame.newBuilder();
            while (frame.getResultsCount() < MOST_PER_FRAME && !results.isEmpty()) {
                frame.addResults(results.remove());
            }
            return frame.build();
        }

        private void ping() {
            if (isOver) {
                return;
            }
            long now = System.nanoTime();
            if (now - heardNanos > SILENT_NANOS) {
                ClientCallStreamObserver<WorkerFrame> open = to;
                if (open != null) {
                    open.cancel("no message received", null);
                }
                lost(this, "no message received for " + TimeUnit.NANOSECONDS.toSeconds(SILENT_NANOS) + " s");
                return;
            }
            long number;
            synchronized (pings) {
                number = pings.next(now);
            }
            send(WorkerFrame.newBuilder().setPing(WorkerPing.newBuilder().setNumber(number).setCpuLoad(-1)).build());
            var unused = loop.schedule(this::ping, pingMillis, TimeUnit.MILLISECONDS);
        }

        private void write(WorkerFrame frame) {
            ClientCallStreamObserver<WorkerFrame> open = to;
            if (open == null || isOver) {
                return;
            }
            try {
                open.onNext(frame);
            } catch (IllegalStateException e) {
                // The stream has ended; the observer gets the reason.
                isOver = true;
            }
        }
    }
}
