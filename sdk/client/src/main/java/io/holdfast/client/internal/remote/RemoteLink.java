package io.holdfast.client.internal.remote;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.holdfast.api.Decision;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.Operation;
import io.holdfast.api.State;
import io.holdfast.api.internal.MessageLabels;
import io.holdfast.api.internal.StreamFeatures;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.Choice;
import io.holdfast.client.internal.link.Identity;
import io.holdfast.client.internal.link.Introspection;
import io.holdfast.client.internal.link.Lifecycle;
import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.link.NewBranch;
import io.holdfast.client.internal.link.NewSignal;
import io.holdfast.client.internal.link.NewTransaction;
import io.holdfast.client.internal.link.NoAnswerException;
import io.holdfast.client.internal.link.NodeStatus;
import io.holdfast.client.internal.link.Participant;
import io.holdfast.client.internal.link.Preparation;
import io.holdfast.client.internal.link.ReceivedSignal;
import io.holdfast.client.internal.link.RefusedException;
import io.holdfast.client.internal.link.Registration;
import io.holdfast.client.internal.link.Timeline;
import io.holdfast.client.internal.link.TraceContext;
import io.holdfast.client.internal.link.TransactionStatus;
import io.holdfast.client.internal.link.WaitStatus;
import io.holdfast.client.internal.link.WorkflowWait;
import io.holdfast.rpc.v1.AwaitSignalReply;
import io.holdfast.rpc.v1.AwaitSignalRequest;
import io.holdfast.rpc.v1.BeginRequest;
import io.holdfast.rpc.v1.BindRequest;
import io.holdfast.rpc.v1.Branch;
import io.holdfast.rpc.v1.CoordinatorGrpc;
import io.holdfast.rpc.v1.CoordinatorGrpc.CoordinatorBlockingStub;
import io.holdfast.rpc.v1.DecideRequest;
import io.holdfast.rpc.v1.GetRequest;
import io.holdfast.rpc.v1.HeartbeatRequest;
import io.holdfast.rpc.v1.Mode;
import io.holdfast.rpc.v1.PrepareRequest;
import io.holdfast.rpc.v1.RegisterRequest;
import io.holdfast.rpc.v1.ReportResultRequest;
import io.holdfast.rpc.v1.ResolveRequest;
import io.holdfast.rpc.v1.SignalRequest;
import io.holdfast.rpc.v1.SignalView;
import io.holdfast.rpc.v1.StreamReply;
import io.holdfast.rpc.v1.StreamRequest;
import io.holdfast.rpc.v1.TransactionSummary;
import io.holdfast.rpc.v1.TriedBranch;
import io.holdfast.rpc.v1.TryReply;
import io.holdfast.rpc.v1.TryRequest;
import io.holdfast.rpc.v1.TryResult;
import io.holdfast.rpc.v1.VerifyContextRequest;
import io.holdfast.rpc.v1.WaitRequest;
import io.holdfast.rpc.v1.WatchRequest;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/**
 * A link to the nodes of a coordinator. Any node takes a request and passes it on to the one that leads. Every request is idempotent, so
 * that it can be sent again to another node. Frequent requests travel over one stream. What it does not answer is sent again as a call of its
 * own, which looks for a node that takes it.
 */
public final class RemoteLink implements Link {

    private static final long NEW_STREAM_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long BETWEEN_ROUNDS_MILLIS = 100;
    private static final int MAX_WAIT_MILLIS = 40_000;
    /** An incoming request waits for the verification of its header. */
    private static final Duration VERIFY_LIMIT = Duration.ofSeconds(3);
    private static final int MAX_STREAM_WAIT_MILLIS = 1_000;

    private static final Metadata.Key<String> CODE = Metadata.Key.of("holdfast-code",
            Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<byte[]> TRANSACTION = Metadata.Key.of("holdfast-transaction-bin",
            Metadata.BINARY_BYTE_MARSHALLER);
    private static final Metadata.Key<String> RULE = Metadata.Key.of("holdfast-rule", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> RETRY_AFTER = Metadata.Key.of("holdfast-retry-after-millis",
            Metadata.ASCII_STRING_MARSHALLER);
    /** Refusals of one node that another one, or the same one later, does not give. */
    private static final Set<String> PASSING = Set.of("starting", "draining", "no_leader");
    private static final Set<ErrorCode> NOT_ADMITTED = Set.of(ErrorCode.OVERLOADED, ErrorCode.DRAINING,
            ErrorCode.NO_LEADER, ErrorCode.UNAUTHENTICATED, ErrorCode.FORBIDDEN);

    private final List<Node> nodes;
    private final ParticipantStreams streams;
    private final Handshake handshake;
    private final TraceSupport traceSupport;
    private final Heartbeats heartbeats = new Heartbeats(this::heartbeat, System::nanoTime);
    private final ScheduledExecutorService clock = Executors.newScheduledThreadPool(2, task -> {
        Thread thread = new Thread(task, "holdfast-client");
        thread.setDaemon(true);
        return thread;
    });
    private volatile @Nullable RequestStream requests;
    /** The stream to a follower, until its requests are complete. */
    private @Nullable RequestStream retiring;
    private volatile long streamEndedNanos = System.nanoTime() - NEW_STREAM_NANOS;
    private volatile int preferred;
    private final BeginBacklog backlog = new BeginBacklog(System::nanoTime);
    private final Patience patience = new Patience(System::nanoTime);

    public RemoteLink(RemoteSettings settings) {
        this.nodes = settings.nodes().stream().map(address -> new Node(address, settings)).toList();
        this.streams = new ParticipantStreams(nodes, settings);
        this.handshake = new Handshake(nodes, settings.token());
        this.traceSupport = new TraceSupport(handshake);
        eachSecond(handshake::refresh);
        eachSecond(this::check);
        if (nodes.size() > 1) {
            eachSecond(this::moveToLeader);
        }
        // On a thread of its own: it waits for answers.
        eachSecond(heartbeats::beat);
    }

    private void eachSecond(Runnable task) {
        var unused = clock.scheduleWithFixedDelay(task, 1, 1, TimeUnit.SECONDS);
    }

    private void check() {
        RequestStream open = requests;
        if (open != null && !open.check()) {
            // First, because the requests that wait are sent again at once.
            int silent = nodes.indexOf(open.node());
            if (preferred == silent) {
                preferred = (silent + 1) % nodes.size();
            }
            open.close("the node did not respond");
        }
    }

    /** A follower would relay every frame. */
    private synchronized void moveToLeader() {
        if (retiring != null && (retiring.isIdle() || !retiring.check())) {
            retiring.close("the client has moved to the leader");
            retiring = null;
        }
        RequestStream open = requests;
        Node leader = open == null ? null : handshake.takeLeader();
        if (open != null && leader != null && !leader.equals(open.node()) && retiring == null) {
            preferred = nodes.indexOf(leader);
            retiring = open;
            requests = new RequestStream(leader);
        }
    }

    /** The stream for requests; null if the last one has just ended. */
    private @Nullable RequestStream stream() {
        RequestStream open = requests;
        if (open != null && !open.hasEnded()) {
            return open;
        }
        synchronized (this) {
            if (open != requests) {
                return requests;
            }
            if (open != null) {
                streamEndedNanos = System.nanoTime();
                requests = null;
            }
            if (System.nanoTime() - streamEndedNanos >= NEW_STREAM_NANOS && !clock.isShutdown()) {
                requests = new RequestStream(nodes.get(preferred % nodes.size()));
            }
            return requests;
        }
    }

    private TransactionStatus status(Duration limit, StreamRequest.Builder request,
            Function<CoordinatorBlockingStub, io.holdfast.rpc.v1.TransactionStatus> single) {
        return status(exchange(limit, request, StreamReply::getStatus, single));
    }

    /**
     * Sends a request and returns its response.
     *
     * @param request  as it travels on the stream
     * @param response extracts the response from the reply on the stream
     * @param single   the same as a call of its own
     */
    private <T> T exchange(Duration limit, StreamRequest.Builder request, Function<StreamReply, T> response,
            Function<CoordinatorBlockingStub, T> single) {
        long beganNanos = System.nanoTime();
        boolean isRepeatable = !request.hasTryBranch() || request.getTryBranch().getIsRetry();
        boolean mayHaveArrived = false;
        RequestStream stream = stream();
        if (stream != null && !((request.hasTryBranch() || request.hasWait()) && stream.isCrowded())) {
            StreamReply reply;
            try {
                reply = stream.ask(request, limit);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new NoAnswerException(true, "interrupted while waiting for the coordinator", e);
            }
            if (reply != null && !reply.hasError()) {
                patience.answered();
                return response.apply(reply);
            }
            RefusedException refused = reply == null ? null : refused(reply.getError());
            if (refused != null) {
                if (refused.code() == ErrorCode.INVALID && TraceSupport.isUnknownField(refused.getMessage())
                        && (request.hasBegin() || request.hasDecide() || request.hasTryBranch() || request.hasWait())) {
                    // The single call falls back to what an older node accepts.
                    return ask(limit.minusNanos(System.nanoTime() - beganNanos), isRepeatable, false, single);
                }
                throw refused;
            }
            mayHaveArrived = reply == null
                    ? stream.mayHaveSent()
                    : !PASSING.contains(reply.getError().getCode());
        }
        if (mayHaveArrived && !isRepeatable) {
            throw new NoAnswerException(true, "the coordinator did not respond", null);
        }
        return ask(limit.minusNanos(System.nanoTime() - beganNanos), isRepeatable, mayHaveArrived, single);
    }

    /** Null if the request has to be sent again, perhaps to another node. */
    private static @Nullable RefusedException refused(io.holdfast.rpc.v1.Error error) {
        ErrorCode code = PASSING.contains(error.getCode()) ? null : code(error.getCode());
        return code == null
                ? null
                : new RefusedException(code, error.getMessage(),
                        error.hasTransaction() ? status(error.getTransaction()) : null, error.getRule(),
                        error.getRetryAfterMillis());
    }

    /** Null if it says that the outcome is unknown, or is not known to this version. */
    private static @Nullable ErrorCode code(@Nullable String said) {
        for (ErrorCode code : ErrorCode.values()) {
            if (code != ErrorCode.UNKNOWN_OUTCOME && code.wireName().equals(said)) {
                return code;
            }
        }
        return null;
    }

    @Override
    public String newGid() {
        return ClientGids.next(System.currentTimeMillis());
    }

    private <T> T ask(Duration limit, Function<CoordinatorBlockingStub, T> request) {
        return ask(limit, true, false, request);
    }

    /**
     * @param isRepeatable whether the request may be sent again if it may have arrived
     * @param wasSent      whether it may have arrived already
     */
    private <T> T ask(Duration limit, boolean isRepeatable, boolean wasSent,
            Function<CoordinatorBlockingStub, T> request) {
        long giveUpNanos = System.nanoTime() + limit.toNanos();
        boolean mayHaveArrived = wasSent;
        while (true) {
            StatusRuntimeException last = null;
            for (int i = 0; i < nodes.size(); i++) {
                int index = (preferred + i) % nodes.size();
                long leftNanos = giveUpNanos - System.nanoTime();
                try {
                    T answer = request.apply(CoordinatorGrpc.newBlockingStub(nodes.get(index).channel())
                            .withDeadlineAfter(Math.max(1, leftNanos), TimeUnit.NANOSECONDS));
                    preferred = index;
                    patience.answered();
                    return answer;
                } catch (StatusRuntimeException e) {
                    if (!isPassing(e)) {
                        if (e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED) {
                            // This node may hang: the next request begins with another one.
                            preferred = (index + 1) % nodes.size();
                        }
                        throw mayHaveArrived ? problemOfResend(e) : problem(e);
                    }
                    mayHaveArrived |= mayHaveArrived(e);
                    if (mayHaveArrived && !isRepeatable) {
                        throw new NoAnswerException(true, reason(e), e);
                    }
                    last = e;
                }
            }
            if (patience.isOver() || System.nanoTime() - giveUpNanos > 0) {
                throw new NoAnswerException(mayHaveArrived, "no node of " + nodes + " is accepting requests: "
                        + (last == null ? "" : reason(last)), last);
            }
            sleep();
        }
    }

    private static void sleep() {
        try {
            TimeUnit.MILLISECONDS.sleep(BETWEEN_ROUNDS_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NoAnswerException(true, "interrupted while waiting for the coordinator", e);
        }
    }

    private static @Nullable String code(StatusRuntimeException failure) {
        return trailer(failure, CODE);
    }

    private static <T> @Nullable T trailer(StatusRuntimeException failure, Metadata.Key<T> key) {
        Metadata trailers = failure.getTrailers();
        return trailers == null ? null : trailers.get(key);
    }

    private static long retryAfterMillis(StatusRuntimeException failure) {
        String millis = trailer(failure, RETRY_AFTER);
        return millis != null && millis.matches("\\d{1,18}") ? Long.parseLong(millis) : 0;
    }

    static boolean isAccessDenied(StatusRuntimeException failure) {
        ErrorCode code = code(code(failure));
        return code == ErrorCode.UNAUTHENTICATED || code == ErrorCode.FORBIDDEN;
    }

    static boolean isUnsupported(StatusRuntimeException failure) {
        return failure.getStatus().getCode() == Status.Code.UNIMPLEMENTED || "no_such_endpoint".equals(code(failure));
    }

    private static boolean isPassing(StatusRuntimeException failure) {
        String code = code(failure);
        return code == null ? failure.getStatus().getCode() == Status.Code.UNAVAILABLE : PASSING.contains(code);
    }

    /** A node that refuses has done nothing, and without a connection nothing was sent. A connection that breaks tells nothing. */
    private static boolean mayHaveArrived(StatusRuntimeException failure) {
        return code(failure) == null && wasConnected(failure);
    }

    static boolean wasConnected(StatusRuntimeException failure) {
        for (Throwable cause = failure.getStatus().getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof ConnectException || cause instanceof NoRouteToHostException
                    || cause instanceof UnknownHostException || cause instanceof SSLHandshakeException) {
                return false;
            }
        }
        return true;
    }

    static String reason(StatusRuntimeException failure) {
        Throwable cause = failure.getStatus().getCause();
        String said = String.valueOf(failure.getStatus().getDescription());
        return cause == null ? said : said + " (" + cause.getMessage() + ")";
    }

    /** A node that does not admit a request says nothing about an earlier send of it. */
    private static RuntimeException problemOfResend(StatusRuntimeException failure) {
        RuntimeException problem = problem(failure);
        return problem instanceof RefusedException refused && refused.transaction() == null
                && NOT_ADMITTED.contains(refused.code())
                        ? new NoAnswerException(true, String.valueOf(refused.getMessage()), refused)
                        : problem;
    }

    private static RuntimeException problem(StatusRuntimeException failure) {
        ErrorCode code = code(code(failure));
        if (code != null) {
            return new RefusedException(code, reason(failure), transaction(failure), trailer(failure, RULE),
                    retryAfterMillis(failure));
        }
        if (failure.getStatus().getCode() == Status.Code.UNAUTHENTICATED) {
            return new RefusedException(ErrorCode.UNAUTHENTICATED,
                    "authentication with the coordinator failed: set holdfast.token to a valid token", null);
        }
        if (isUnsupported(failure)) {
            return new RefusedException(ErrorCode.UNSUPPORTED,
                    "the coordinator runs a release that does not support this request: upgrade it", null);
        }
        return new NoAnswerException(true, reason(failure), failure);
    }

    private static @Nullable TransactionStatus transaction(StatusRuntimeException failure) {
        byte[] encoded = trailer(failure, TRANSACTION);
        if (encoded == null) {
            return null;
        }
        try {
            return status(io.holdfast.rpc.v1.TransactionStatus.parseFrom(encoded));
        } catch (InvalidProtocolBufferException e) {
            return null;
        }
    }

    private static TransactionStatus status(io.holdfast.rpc.v1.TransactionStatus wire) {
        // Callers need to know that the participants have confirmed, not when the log records it.
        return new TransactionStatus(wire.getGid(), wire.getDelivered() ? State.CONFIRMED : state(wire.getState()),
                wire.getReason(), decision(wire.getDecision()), wire.getChanged(), wire.getPrepared());
    }

    private static @Nullable Decision decision(io.holdfast.rpc.v1.Decision wire) {
        return switch (wire) {
            case DECISION_CONFIRM -> Decision.CONFIRM;
            case DECISION_CANCEL -> Decision.CANCEL;
            case DECISION_UNSPECIFIED, UNRECOGNIZED -> null;
        };
    }

    private static State state(io.holdfast.rpc.v1.State wire) {
        return State.valueOf(wire.name().substring("STATE_".length()).toUpperCase(Locale.ROOT));
    }

    @Override
    public TransactionStatus begin(NewTransaction transaction) {
        BeginRequest.Builder request = BeginRequest.newBuilder().setGid(transaction.gid())
                .setMode(transaction.isSaga() ? Mode.MODE_SAGA : Mode.MODE_TCC)
                .setDeadlineMillis(transaction.deadline().toMillis()).putAllLabels(transaction.labels())
                .setGraph(transaction.isSaga()).setDelayMillis(transaction.delay().toMillis())
                .setEndsWithListener(transaction.endsWithListener());
        transaction.branches().forEach(branch -> request.addBranches(branch(branch, transaction.isSaga())));
        if (!transaction.callTimeout().equals(DEFAULT_CALL_TIMEOUT)) {
            request.getPolicyBuilder().setCallTimeoutMillis(Math.toIntExact(transaction.callTimeout().toMillis()));
        }
        TraceContext trace = transaction.trace();
        BeginRequest plain = request.setTraceparent(trace.traceparent()).build();
        BeginRequest begin = !trace.isEmpty() && traceSupport.isAccepted(transaction.limit())
                ? request.setTracestate(trace.tracestate()).setBaggage(trace.baggage()).setXTraceId(trace.xTraceId())
                        .setParentGid(transaction.parentGid()).build()
                : plain;
        Supplier<TransactionStatus> send = () -> status(transaction.limit(), StreamRequest.newBuilder().setBegin(begin),
                stub -> traceSupport.send(begin, plain, stub::begin));
        TransactionStatus begun = isNewWork(transaction) ? backlog.send(send) : send.get();
        if (!transaction.isSaga()) {
            heartbeats.begun(transaction.gid(), transaction.deadline());
        }
        return begun;
    }

    /** The exemptions are those of the coordinator's overload control. */
    private static boolean isNewWork(NewTransaction transaction) {
        return !transaction.isSaga() && transaction.parentGid().isEmpty() && transaction.isFirstAttempt()
                && !transaction.labels().containsKey(MessageLabels.AFTER_COMMIT);
    }

    private static Branch branch(NewBranch branch, boolean isSaga) {
        return Branch.newBuilder().setBranchId(branch.branchId())
                .setForwardUrl(branch.address(isSaga ? Operation.ACTION : Operation.CONFIRM))
                .setBackwardUrl(branch.address(isSaga ? Operation.COMPENSATE : Operation.CANCEL))
                .setPayload(ByteString.copyFrom(branch.payload())).addAllAfter(branch.after()).build();
    }

    @Override
    public TransactionStatus register(String gid, Registration registration) {
        RegisterRequest.Builder request = RegisterRequest.newBuilder().setGid(gid)
                .setJoined(registration.isJoined());
        registration.branches().forEach(branch -> request.addBranches(branch(branch, false)));
        for (Registration.Tried tried : registration.tried()) {
            TriedBranch.Builder one = TriedBranch.newBuilder().setBranchId(tried.branchId());
            byte[] result = tried.result();
            if (result != null) {
                one.setResult(ByteString.copyFrom(result));
            }
            request.addTried(one);
        }
        RegisterRequest register = request.build();
        return status(registration.limit(), StreamRequest.newBuilder().setRegister(register),
                stub -> stub.register(register));
    }

    @Override
    public String bind(String gid, String branchId, String address) {
        BindRequest bind = BindRequest.newBuilder().setGid(gid).setBranchId(branchId).setAddress(address).build();
        return exchangeIfSupported(ANSWER_LIMIT, StreamRequest.newBuilder().setBind(bind), StreamReply::getBound,
                stub -> stub.bind(bind)).getAddress();
    }

    /** As {@link #exchange}, for a request that an older server does not know. */
    private <T> T exchangeIfSupported(Duration limit, StreamRequest.Builder request, Function<StreamReply, T> response,
            Function<CoordinatorBlockingStub, T> single) {
        try {
            return exchange(limit, request, response, single);
        } catch (RefusedException e) {
            if (e.code() != ErrorCode.INVALID || e.transaction() != null) {
                throw e;
            }
            // On a stream, an older server rejects an unknown request as invalid. A single call tells the two apart.
            return ask(limit, single);
        }
    }

    @Override
    public TransactionStatus decide(String gid, Choice choice) {
        DecideRequest.Builder request = DecideRequest.newBuilder().setGid(gid).setReason(choice.reason())
                .setDecision(decision(choice)).addAllTryResults(tryResults(choice.tryResults()))
                .addAllGivenUp(choice.givenUp())
                .setWaitMillis(waitMillis(choice));
        TraceContext trace = choice.trace();
        DecideRequest plain = request.build();
        DecideRequest decide = !trace.traceparent().isEmpty() && traceSupport.isAccepted(choice.limit())
                ? request.setTraceparent(trace.traceparent()).setTracestate(trace.tracestate()).build()
                : plain;
        TransactionStatus decided = status(choice.limit().plus(choice.waiting()),
                StreamRequest.newBuilder().setDecide(decide), stub -> traceSupport.send(decide, plain, stub::decide));
        heartbeats.decided(gid);
        return decided;
    }

    @Override
    public TransactionStatus prepare(String gid, Preparation preparation) {
        PrepareRequest prepare = PrepareRequest.newBuilder().setGid(gid).setCallback(preparation.callback())
                .setCheckAfterMillis(preparation.checkAfter().toMillis())
                .addAllTryResults(tryResults(preparation.tryResults())).addAllGivenUp(preparation.givenUp())
                .setTraceparent(preparation.trace().traceparent()).setTracestate(preparation.trace().tracestate())
                .build();
        TransactionStatus prepared = status(exchangeIfSupported(preparation.limit(),
                StreamRequest.newBuilder().setPrepare(prepare), StreamReply::getStatus, stub -> stub.prepare(prepare)));
        heartbeats.decided(gid);
        return prepared;
    }

    @Override
    public TransactionStatus resolve(String gid, Choice choice) {
        ResolveRequest resolve = ResolveRequest.newBuilder().setGid(gid).setDecision(decision(choice))
                .setReason(choice.reason()).setWaitMillis(waitMillis(choice))
                .setTraceparent(choice.trace().traceparent()).setTracestate(choice.trace().tracestate()).build();
        return status(exchangeIfSupported(choice.limit().plus(choice.waiting()),
                StreamRequest.newBuilder().setResolve(resolve), StreamReply::getStatus, stub -> stub.resolve(resolve)));
    }

    private static io.holdfast.rpc.v1.Decision decision(Choice choice) {
        return choice.decision() == Decision.CONFIRM
                ? io.holdfast.rpc.v1.Decision.DECISION_CONFIRM
                : io.holdfast.rpc.v1.Decision.DECISION_CANCEL;
    }

    private static int waitMillis(Choice choice) {
        return (int) Math.min(MAX_WAIT_MILLIS, choice.waiting().toMillis());
    }

    private static List<TryResult> tryResults(Map<String, byte[]> results) {
        return results.entrySet().stream().map(result -> TryResult.newBuilder().setBranchId(result.getKey())
                .setResult(ByteString.copyFrom(result.getValue())).build()).toList();
    }

    @Override
    public void signal(NewSignal signal) {
        SignalRequest request = SignalRequest.newBuilder().setGid(signal.gid()).setName(signal.name())
                .setId(signal.id()).setPayload(ByteString.copyFrom(signal.payload())).build();
        var unused = exchangeIfSupported(ANSWER_LIMIT, StreamRequest.newBuilder().setSignal(request),
                StreamReply::getStatus, stub -> stub.signal(request));
    }

    @Override
    public WaitStatus awaitSignal(WorkflowWait wait) {
        AwaitSignalRequest request = AwaitSignalRequest.newBuilder().setGid(wait.gid()).setBranchId(wait.branchId())
                .setStep(wait.step()).setName(wait.name()).setTimeoutMillis(wait.timeout().toMillis())
                .setUnreadableId(wait.unreadableId()).build();
        AwaitSignalReply reply = exchangeIfSupported(ANSWER_LIMIT, StreamRequest.newBuilder().setAwaitSignal(request),
                StreamReply::getAwaited, stub -> stub.awaitSignal(request));
        return WaitStatus.of(reply.getEnded(), reply.getSignalId(), reply.getPayload().toByteArray());
    }

    @Override
    public void restoreSignals(String gid, List<ReceivedSignal> recorded) {
        Set<ReceivedSignal> known = ask(ANSWER_LIMIT, stub -> stub.get(GetRequest.newBuilder().setGid(gid).build()))
                .getSignalsList().stream().filter(SignalView::getReceived)
                .map(signal -> new ReceivedSignal(signal.getName(), signal.getId())).collect(Collectors.toSet());
        recorded.stream().filter(signal -> !known.contains(signal)).forEach(signal -> ask(ANSWER_LIMIT,
                stub -> stub.signal(SignalRequest.newBuilder().setGid(gid).setName(signal.name()).setId(signal.id())
                        .setReceived(true).build())));
    }

    @Override
    public void reportResult(String gid, String branchId, String result) {
        var unused = ask(ANSWER_LIMIT, stub -> stub.reportResult(
                ReportResultRequest.newBuilder().setGid(gid).setBranchId(branchId).setResult(result).build()));
    }

    @Override
    public String result(String gid) {
        return ask(ANSWER_LIMIT, stub -> stub.get(GetRequest.newBuilder().setGid(gid).build())).getResult();
    }

    private List<String> heartbeat(List<String> gids) {
        try {
            return ask(ANSWER_LIMIT, stub -> stub.heartbeat(HeartbeatRequest.newBuilder().addAllGids(gids).build()))
                    .getIgnoredList();
        } catch (NoAnswerException | RefusedException e) {
            // The next one may arrive. Without any, the transactions are only marked for attention.
            return List.of();
        }
    }

    @Override
    public @Nullable String label(String gid, String name) {
        return ask(ANSWER_LIMIT, stub -> stub.get(GetRequest.newBuilder().setGid(gid).build())).getSummary()
                .getLabelsMap().get(name);
    }

    @Override
    public boolean hasBranch(String gid, String branchId) {
        return ask(ANSWER_LIMIT, stub -> stub.get(GetRequest.newBuilder().setGid(gid).build())).getBranchesList()
                .stream().anyMatch(branch -> branch.getBranchId().equals(branchId));
    }

    @Override
    public Timeline timeline(String gid) {
        TransactionSummary summary = ask(ANSWER_LIMIT, stub -> stub.get(GetRequest.newBuilder().setGid(gid).build()))
                .getSummary();
        return new Timeline(summary.getCreatedUnixMillis(), summary.getDecidedUnixMillis());
    }

    @Override
    public TransactionStatus find(String gid) {
        return summary(ask(ANSWER_LIMIT, stub -> stub.get(GetRequest.newBuilder().setGid(gid).build())).getSummary());
    }

    @Override
    public Map<String, Lifecycle> findAll(Collection<String> gids) {
        RequestStream stream = stream();
        return stream == null ? Map.of() : BulkLookup.on(stream, List.copyOf(gids));
    }

    private static TransactionStatus summary(TransactionSummary summary) {
        return new TransactionStatus(summary.getGid(), state(summary.getState()), summary.getReason(),
                decision(summary.getDecision()), false, summary.getPrepared());
    }

    @Override
    public TransactionStatus await(String gid, Until until, Duration atMost) {
        int millis = (int) Math.min(MAX_WAIT_MILLIS, atMost.toMillis());
        WaitRequest.Builder wait = WaitRequest.newBuilder().setGid(gid).setTimeoutMillis(millis);
        if (until == Until.FINISHED) {
            return status(atMost.plus(ANSWER_LIMIT), StreamRequest.newBuilder().setWait(wait),
                    stub -> stub.wait(wait.build()));
        }
        long beganNanos = System.nanoTime();
        if (handshake.isKnownToSupport(StreamFeatures.WAIT_DECIDED)) {
            // A long wait would occupy one of the stream's limited places.
            wait.setTimeoutMillis(Math.min(millis, MAX_STREAM_WAIT_MILLIS)).setUntilDecided(true);
            try {
                TransactionStatus now = status(ANSWER_LIMIT, StreamRequest.newBuilder().setWait(wait),
                        stub -> stub.wait(wait.clearUntilDecided().setTimeoutMillis(0).build()));
                if (!now.state().isUndecided() || System.nanoTime() - beganNanos >= atMost.toNanos()) {
                    return now;
                }
            } catch (NoAnswerException e) {
                // Another node may respond in the remaining time.
            }
        }
        return watch(gid, atMost.minusNanos(System.nanoTime() - beganNanos));
    }

    private TransactionStatus watch(String gid, Duration atMost) {
        int usual = preferred;
        try {
            return ask(atMost, stub -> {
                Iterator<TransactionSummary> states = stub.watch(WatchRequest.newBuilder().setGid(gid).build());
                TransactionStatus state = summary(states.next());
                while (state.state().isUndecided() && states.hasNext()) {
                    state = summary(states.next());
                }
                return state;
            });
        } catch (NoAnswerException e) {
            // The time is over, which says nothing about the node.
            preferred = usual;
            return find(gid);
        }
    }

    @Override
    public Identity identity() {
        return handshake;
    }

    @Override
    public boolean verifyContext(String content, String signature) {
        try {
            return ask(VERIFY_LIMIT, stub -> stub.verifyContext(
                    VerifyContextRequest.newBuilder().setContent(content).setSignature(signature).build())).getValid();
        } catch (RefusedException e) {
            if (e.code() == ErrorCode.UNSUPPORTED) {
                return false;
            }
            throw e;
        }
    }

    /** A participant without a fence would run a repeated Try twice, so a retry is marked, and the coordinator decides. */
    private TryReply relay(BranchRequest request) {
        long beganNanos = System.nanoTime();
        TryRequest.Builder wire = TryRequest.newBuilder().setGid(request.gid()).setBranchId(request.branchId())
                .setAddress(request.address()).setPayload(ByteString.copyFrom(request.payload()));
        try {
            return relay(wire, request.trace(), request.timeout());
        } catch (NoAnswerException lost) {
            Duration left = request.timeout().minusNanos(System.nanoTime() - beganNanos);
            if (!lost.mayHaveBeenDone() || left.toMillis() <= 0 || Thread.currentThread().isInterrupted()) {
                throw lost;
            }
            try {
                return relay(wire.setIsRetry(true), request.trace(), left);
            } catch (NoAnswerException | RefusedException e) {
                // Neither says anything about the first attempt. An older coordinator rejects every retry.
                lost.addSuppressed(e);
                throw lost;
            }
        }
    }

    private TryReply relay(TryRequest.Builder wire, TraceContext trace, Duration timeout) {
        TryRequest request = wire.setTimeoutMillis((int) Math.min(MAX_WAIT_MILLIS, Math.max(1, timeout.toMillis())))
                .build();
        TryRequest traced = !trace.isEmpty() && traceSupport.isAccepted(timeout)
                ? request.toBuilder().setTraceparent(trace.traceparent()).setTracestate(trace.tracestate())
                        .setBaggage(trace.baggage()).setXTraceId(trace.xTraceId()).build()
                : request;
        Function<CoordinatorBlockingStub, TryReply> single = stub -> traceSupport.send(traced, request, stub::try_);
        return handshake.isKnownToSupport(StreamFeatures.TRY)
                ? exchange(timeout.plusSeconds(1), StreamRequest.newBuilder().setTryBranch(traced),
                        StreamReply::getTried, single)
                : ask(timeout.plusSeconds(1), request.getIsRetry(), false, single);
    }

    @Override
    public Answer callTry(BranchRequest request) {
        TryReply reply = relay(request);
        switch (reply.getAnswerCase()) {
            case DONE :
                return new Answer.Done(reply.getDone().getAlreadyDone(),
                        reply.getDone().hasResult() ? reply.getDone().getResult().toByteArray() : null);
            case REFUSED :
                return Answer.Rejected.told(reply.getRefused().getCode(), reply.getRefused().getMessage());
            case ONGOING :
                long millis = reply.getOngoing().getAskAgainMillis();
                return new Answer.Ongoing(millis == 0 ? null : Duration.ofMillis(millis));
            default :
                return new Answer.Failed(reply.getUnknown());
        }
    }

    @Override
    public void pause(Duration duration) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(duration.toNanos());
    }

    @Override
    public void offer(Participant participant) {
        streams.offer(participant);
    }

    @Override
    public void expose(Introspection introspection) {
        streams.expose(introspection);
    }

    @Override
    public List<NodeStatus> nodes() {
        return NodeProbe.ask(nodes, streams::isOpenTo);
    }

    @Override
    public void takeCalls() {
        streams.connect();
    }

    @Override
    public boolean isRemote() {
        return true;
    }

    @Override
    public void leave() {
        streams.leave();
    }

    @Override
    public void close() {
        streams.close();
        clock.shutdownNow();
        RequestStream open = requests;
        if (open != null) {
            open.close("the client is closed");
        }
        nodes.forEach(Node::close);
    }
}
