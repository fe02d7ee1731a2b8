package io.holdfast.runtime.trace;

import io.holdfast.api.Decision;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Attributes;
import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Reply;
import io.holdfast.core.Transaction;
import io.holdfast.core.Wait;
import io.holdfast.engine.Coordinator;
import io.holdfast.engine.ForwardingCoordinator;
import io.holdfast.engine.operations.ApiProblem;
import io.holdfast.runtime.call.TraceContext;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Records the begin, prepare, decision, wait or signal of one request. Callers get the engine's own future, so tracing cannot change a reply. */
final class TracedCoordinator extends ForwardingCoordinator {

    private final Spans spans;
    private final TraceContext caller;
    private final TraceCoverage coverage;

    TracedCoordinator(Coordinator next, Spans spans, TraceContext caller, TraceCoverage coverage) {
        super(next);
        this.spans = spans;
        this.caller = caller;
        this.coverage = coverage;
    }

    @Override
    public CompletableFuture<Reply> submit(Command command) {
        return switch (command) {
            case Command.Begin begin when begin.imported() == null -> begin(begin);
            case Command.Decide decide -> traced(decide, "decide", decide.decision());
            case Command.Resolve resolve -> traced(resolve, "decide", resolve.decision());
            case Command.Conclude conclude -> traced(conclude, "decide", conclude.decision());
            case Command.Prepare prepare -> traced(prepare, "prepare", null);
            case Command.Await await -> traced(await, "wait", null);
            case Command.SendSignal send -> traced(send, "signal", null);
            default -> next.submit(command);
        };
    }

    /** Stores the id of the begin span with the transaction, so that calls find their parent after a restart or failover. */
    private CompletableFuture<Reply> begin(Command.Begin begin) {
        Attributes given = begin.attributes();
        TransactionKind kind = begin.kindTerms().kind();
        TraceContext parent = TraceContext.of(given);
        Span span = spans.start(spans.builder(kind.wireName() + " begin", SpanKind.SERVER), parent);
        Attributes traced = new Attributes(given.wire(), Spans.traceparent(span), given.businessKey(),
                given.customData(), given.headers(), given.waitResult(), given.labels());
        CompletableFuture<Reply> result = next.submit(begin.with(traced));
        // Seata's protocol cannot carry a trace context.
        if (!(begin.kindTerms() instanceof KindTerms.OfResources)) {
            coverage.observe(result, Spans.spanOf(parent).isValid());
        }
        if (span.isRecording()) {
            var unused = result.whenComplete((reply, failure) -> {
                // A retry without trace context would only add a second root.
                if (reply instanceof Reply.Done done && !done.changed() && !Spans.spanOf(parent).isValid()) {
                    return;
                }
                Transaction stored = transactionOf(reply);
                Spans.describe(span, "begin", stored == null ? begin.gid() : stored.gid(), kind, given);
                end(span, reply, failure);
            });
        }
        return result;
    }

    /** Creates the span afterwards, because only the reply has the kind and the trace of the transaction. */
    private CompletableFuture<Reply> traced(Command.OfKind command, String phase, @Nullable Decision decision) {
        Instant start = Instant.now();
        CompletableFuture<Reply> result = next.submit(command);
        var unused = result.whenComplete((reply, failure) -> {
            Transaction transaction = transactionOf(reply);
            if (transaction != null && spans.isUnsampled(caller, transaction)) {
                return;
            }
            String name = transaction == null ? phase : transaction.kind().wireName() + " " + phase;
            SpanBuilder builder = spans.builder(name, SpanKind.SERVER).setStartTimestamp(start);
            Span span;
            if (transaction == null) {
                span = spans.start(builder, caller).setAttribute("txn.id", command.gid()).setAttribute("txn.phase",
                        phase);
            } else {
                span = spans.start(builder, caller, transaction).setAttribute("txn.state", transaction.state().name());
                Spans.describe(span, phase, transaction);
            }
            if (command instanceof Command.OfWorkflow ofWorkflow) {
                describe(span, ofWorkflow, transaction);
            }
            if (decision != null) {
                span.setAttribute("txn.decision", decision == Decision.CONFIRM ? "confirm" : "cancel");
            }
            end(span, reply, failure);
        });
        return result;
    }

    private static void describe(Span span, Command.OfWorkflow command, @Nullable Transaction saga) {
        if (command instanceof Command.SendSignal send) {
            span.setAttribute("txn.signal", send.name());
        } else if (command instanceof Command.Await await && saga != null) {
            Wait wait = saga.workflow().waitOf(saga.indexOf(await.branchId()));
            if (!await.name().isEmpty()) {
                span.setAttribute("txn.signal", await.name());
            }
            if (wait != null) {
                span.setAttribute("txn.wait_until", Instant.ofEpochMilli(wait.untilWallMillis()).toString());
            }
        }
    }

    private static @Nullable Transaction transactionOf(@Nullable Reply reply) {
        if (reply instanceof Reply.Done done) {
            return done.transaction();
        }
        return reply instanceof Reply.Refused refused ? refused.transaction() : null;
    }

    private static void end(Span span, @Nullable Reply reply, @Nullable Throwable failure) {
        ApiProblem problem = failure == null ? null : ApiProblem.from(failure);
        if (reply instanceof Reply.Refused refused) {
            Spans.fail(span, refused.code());
        } else if (problem != null) {
            Spans.fail(span, problem.code());
        } else if (failure != null) {
            span.setStatus(StatusCode.ERROR, failure.toString());
        }
        span.end();
    }
}
