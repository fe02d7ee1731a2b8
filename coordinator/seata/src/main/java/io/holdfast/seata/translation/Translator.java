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

    private final Function<String, Coordinator> coordinators;
    private final GlobalRequests global;
    private final BranchRequests branches;
    private final BranchReports reports;
    private final MachineRequests machines;

    /**
     * @param coordinators     the coordinator for an application, with its flow rules
     * @param otherCoordinator the address of a coordinator that may lock the same rows; empty for none
     */
    public Translator(Function<String, Coordinator> coordinators, TranslationOptions options,
            Supplier<String> otherCoordinator, InstantSource clock, MeterRegistry registry) {
        this.coordinators = coordinators;
        this.global = new GlobalRequests(options, clock);
        this.machines = new MachineRequests(options, clock);
        this.reports = new BranchReports(options, clock);
        this.branches = new BranchRequests(options, otherCoordinator, registry);
    }

    /** Returns the body of the response. It fails if the outcome is unknown, and the same invocation should be tried again. */
    public CompletableFuture<byte[]> execute(Invocation invocation) {
        return CompletableFuture.completedFuture(invocation).thenCompose(this::translate).exceptionally(failure -> {
            Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
            if (cause instanceof ApiProblem || cause instanceof IllegalArgumentException) {
                return Failures.of(invocation, String.valueOf(cause.getMessage()));
            }
            throw new CompletionException(cause);
        });
    }

    private CompletableFuture<byte[]> translate(Invocation invocation) {
        Coordinator coordinator = coordinators.apply(invocation.client().application());
        return switch (invocation.request()) {
            case Request.Begin begin -> global.begin(coordinator, invocation, begin);
            case Request.OfXid request -> switch (request.type()) {
                case COMMIT -> global.commit(coordinator, invocation, request.xid());
                case ROLLBACK -> global.rollback(coordinator, invocation, request.xid());
                default -> GlobalRequests.status(coordinator, request.type(), request.xid());
            };
            case Request.Report report -> machines.report(coordinator, invocation, report);
            case Request.OfResource request -> request.type() == MessageType.LOCK_QUERY
                    ? branches.queryLocks(coordinator, invocation, request)
                    : branches.register(coordinator, invocation, request);
            case Request.BranchReport report -> reports.report(coordinator, invocation, report);
        };
    }
}
