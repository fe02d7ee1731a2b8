package io.holdfast.client.internal.remote;

import io.holdfast.api.Operation;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.Introspection;
import io.holdfast.fence.internal.workflow.StepPage;
import io.holdfast.rpc.v1.BranchReport;
import io.holdfast.rpc.v1.ContractReport;
import io.holdfast.rpc.v1.DescribeReply;
import io.holdfast.rpc.v1.DescribeRequest;
import io.holdfast.rpc.v1.DescribedStep;
import io.holdfast.rpc.v1.InstanceReport;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds the diagnostic messages of participant streams. Thread-safe; the methods may block. */
final class StreamDiagnostics {

    private static final Logger LOG = LoggerFactory.getLogger(StreamDiagnostics.class);
    /** Shorter than the coordinator's timeout. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(3);

    private final Introspection introspection;
    /** Queries take at most one connection from the application's pool. */
    private final Semaphore reader = new Semaphore(1, true);

    StreamDiagnostics(Introspection introspection) {
        this.introspection = introspection;
    }

    /** Empty if a custom fence or a payload type cannot be inspected. */
    Optional<InstanceReport> report() {
        InstanceReport.Builder report = InstanceReport.newBuilder().setSupportsDescribe(true);
        try {
            introspection.implemented().forEach(branch -> report.addBranches(BranchReport.newBuilder()
                    .setContract(contract(branch.contract())).setFenceKind(branch.fenceKind())
                    .setEvictionPolicy(branch.evictionPolicy()).addAllCalls(branch.calls())));
            introspection.called().forEach(called -> report.addCalled(contract(called)));
            return Optional.of(report.build());
        } catch (RuntimeException e) {
            LOG.debug("Cannot report the branches of this instance", e);
            return Optional.empty();
        }
    }

    private static ContractReport contract(Introspection.ContractSummary contract) {
        return ContractReport.newBuilder().setName(contract.name()).setHash(contract.hash())
                .setDeprecated(contract.isDeprecated()).build();
    }

    DescribeReply describe(DescribeRequest request) {
        DescribeReply.Builder reply = DescribeReply.newBuilder().setRequestId(request.getRequestId());
        try {
            read(request).ifPresent(page -> reply.setState(page.state()).setChangedAtMillis(page.changedAtMillis())
                    .setHasMore(page.hasMore())
                    .addAllSteps(page.steps().stream().map(StreamDiagnostics::step).toList()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            reply.setError("the service is stopping");
        } catch (Exception e) {
            reply.setError(e.toString());
        }
        return reply.build();
    }

    private Optional<StepPage> read(DescribeRequest request) throws Exception {
        if (!reader.tryAcquire(MAX_WAIT.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new TimeoutException("earlier queries are still waiting for the database");
        }
        try {
            return introspection.describe(
                    new BranchRequest(request.getGid(), request.getBranchId(), Operation.ACTION, request.getUrl(),
                            new byte[0], MAX_WAIT),
                    new StepPage.Query(request.getAfter(), request.getLimit(), request.getIncludeResults()));
        } finally {
            reader.release();
        }
    }

    private static DescribedStep step(StepPage.Step step) {
        return DescribedStep.newBuilder().setNumber(step.number()).setName(step.name()).setState(step.state())
                .setChangedAtMillis(step.changedAtMillis()).setResult(step.result())
                .setResultTruncated(step.isResultTruncated()).build();
    }
}
