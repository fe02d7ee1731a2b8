package io.holdfast.seata.translation;

import io.holdfast.engine.Coordinator;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.seata.codec.MessageType;
import io.holdfast.seata.codec.Request;
import io.holdfast.seata.session.Invocation;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.InstantSource;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;

/** Executes the requests of all nodes on the leader. Thread-safe. */
public final class Translator {

    /** Why requests and calls fail after a restore. */
    public static final String SUSPENDED = "Seata's protocol is suspended after a restore, until an operator settles its incident. See holdfast tx list";

    /** A client reads at most 127 characters. */
    private static final String NO_AGENT = "the server sets seata.requireAgent, so start this client with -javaagent:holdfast-seata-agent.jar";

    private final Function<String, Coordinator> coordinators;
    private final TranslationOptions options;
    private final Supplier<CompletableFuture<Boolean>> isSuspended;
    private final GlobalRequests global;
    private final BranchRequests branches;

    /**
     * @param coordinators     the coordinator for an application, with its flow rules
     * @param otherCoordinator the address of a coordinator that may lock the same rows; empty for none
     * @param isSuspended      whether a restore still awaits its review
     */
    public Translator(Function<String, Coordinator> coordinators, TranslationOptions options,
            Supplier<String> otherCoordinator, Supplier<CompletableFuture<Boolean>> isSuspended, InstantSource clock,
            MeterRegistry registry) {
        this.coordinators = coordinators;
        this.options = options;
        this.isSuspended = isSuspended;
        this.global = new GlobalRequests(options, clock);
        this.branches = new BranchRequests(options, otherCoordinator, registry);
    }

    /** Returns the body of the response. It fails if the outcome is unknown, and the same invocation should be tried again. */
    public CompletableFuture<byte[]> execute(Invocation invocation) {
        if (options.requiresAgent() && invocation.client().lacksAgent() && startsWork(invocation.request())) {
            return CompletableFuture.completedFuture(Failures.of(invocation, NO_AGENT));
        }
        return isSuspended.get()
                .thenCompose(suspended -> suspended
                        ? CompletableFuture.completedFuture(Failures.of(invocation, SUSPENDED))
                        : translate(invocation))
                .exceptionally(failure -> {
                    Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
                    if (cause instanceof ApiProblem || cause instanceof IllegalArgumentException) {
                        // A repetition would fail too.
                        return Failures.of(invocation, String.valueOf(cause.getMessage()));
                    }
                    throw new CompletionException(cause);
                });
    }

    /** Work that has begun can still end. */
    private static boolean startsWork(Request request) {
        return request instanceof Request.Begin || request instanceof Request.OfResource;
    }

    private CompletableFuture<byte[]> translate(Invocation invocation) {
        Coordinator coordinator = coordinators.apply(invocation.client().application());
        return switch (invocation.request()) {
            case Request.Begin begin -> global.begin(coordinator, invocation, begin);
            case Request.OfXid request -> switch (request.type()) {
                case COMMIT -> GlobalRequests.commit(coordinator, invocation, request.xid());
                case ROLLBACK -> global.rollback(coordinator, invocation, request.xid());
                default -> GlobalRequests.status(coordinator, request.type(), request.xid());
            };
            case Request.Report report -> MachineRequests.report(coordinator, invocation.client(), report);
            case Request.OfResource request -> request.type() == MessageType.LOCK_QUERY
                    ? branches.queryLocks(coordinator, invocation, request)
                    : branches.register(coordinator, invocation, request);
            case Request.BranchReport report -> BranchReports.report(coordinator, report);
        };
    }
}
