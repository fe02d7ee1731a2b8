package io.holdfast.delivery.branch;

import io.holdfast.api.Mode;
import io.holdfast.api.internal.BranchAddress;
import io.holdfast.core.Branch;
import io.holdfast.core.Transaction;
import io.holdfast.rpc.v1.DescribeReply;
import io.holdfast.rpc.v1.DescribeRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reads the steps of a Java workflow through an instance that would also be eligible to run it. Thread-safe. */
public final class WorkflowSteps {

    private static final String WORKFLOW_FENCE = "steps";
    /** One instance may be unable to reach the database, or may lack a tenant's data source. */
    private static final int MAX_ATTEMPTS = 3;
    private static final int MAX_ERROR_CHARS = 500;
    private static final Result NOT_WORKFLOW = new Unavailable(Reason.NOT_WORKFLOW,
            "The branch is not a Java workflow.");

    /** The result of a query. */
    public sealed interface Result {}

    /** @param service the name of the service that responded */
    public record Available(String service, DescribeReply page) implements Result {}

    /** @param detail a sentence for the operator */
    public record Unavailable(Reason reason, String detail) implements Result {}

    /** Why there are no steps to show. */
    public enum Reason {
        NOT_WORKFLOW, NO_RECORD, NO_INSTANCE, UNSUPPORTED, FAILED
    }

    private final ConnectedServices services;

    public WorkflowSteps(ConnectedServices services) {
        this.services = services;
    }

    /** @param request names a branch of {@code transaction}, with its recorded address */
    public CompletableFuture<Result> describe(Transaction transaction, DescribeRequest request) {
        BranchAddress address = BranchAddress.tryParse(request.getUrl());
        if (address == null || !canHaveSteps(transaction, address)) {
            return CompletableFuture.completedFuture(NOT_WORKFLOW);
        }
        BranchOffers offers = offers(transaction, address);
        List<ServiceInstance> live = offers.instances().stream().filter(ServiceInstance::isLive).toList();
        List<ServiceInstance> capable = live.stream()
                .filter(one -> one.diagnostics().supportsDescribe() && mayBeWorkflow(one, address))
                .limit(MAX_ATTEMPTS).toList();
        if (capable.isEmpty()) {
            return CompletableFuture.completedFuture(explain(live, address));
        }
        if (address.fence().isEmpty() && offers.fences().size() > 1) {
            return CompletableFuture.completedFuture(
                    new Unavailable(Reason.NO_RECORD, "The workflow has not been assigned to one of its databases."));
        }
        return query(capable, request);
    }

    private static boolean canHaveSteps(Transaction transaction, BranchAddress address) {
        return transaction.mode() == Mode.SAGA && !address.name().equals(BranchAddress.COMMIT_CHECK)
                && !address.fence().equals(BranchAddress.NO_FENCE);
    }

    private BranchOffers offers(Transaction transaction, BranchAddress address) {
        BranchOffers eligible = services.offers(address.name(), transaction.gid(), transaction.terms().attributes());
        return address.fence().isEmpty() ? eligible : eligible.with(address.fence());
    }

    /** True unless its address or the connected instances rule out that a branch is a Java workflow. */
    public boolean mayBeWorkflow(Transaction transaction, Branch branch) {
        BranchAddress address = BranchAddress.tryParse(branch.forwardUrl());
        if (address == null || !canHaveSteps(transaction, address) || transaction.endsWithListener(branch)) {
            return false;
        }
        List<ServiceInstance> instances = offers(transaction, address).instances();
        return instances.isEmpty() || instances.stream().anyMatch(one -> mayBeWorkflow(one, address));
    }

    private static boolean mayBeWorkflow(ServiceInstance instance, BranchAddress address) {
        return instance.diagnostics().report(address.name()).map(report -> report.getFenceKind().equals(WORKFLOW_FENCE))
                .orElse(true);
    }

    private static Result explain(List<ServiceInstance> live, BranchAddress address) {
        if (live.isEmpty()) {
            return new Unavailable(Reason.NO_INSTANCE, "No connected service provides " + address.target()
                    + ". If it is a workflow, start an instance to read the steps from its database.");
        }
        return live.stream().allMatch(one -> mayBeWorkflow(one, address))
                ? new Unavailable(Reason.UNSUPPORTED, "Service " + live.getFirst().service()
                        + " has not announced that it can report steps. Upgrade its Holdfast client.")
                : NOT_WORKFLOW;
    }

    private static CompletableFuture<Result> query(List<ServiceInstance> instances, DescribeRequest request) {
        ServiceInstance first = instances.getFirst();
        return first.diagnostics().describe(request)
                .thenCompose(reply -> reply.getError().isEmpty() || instances.size() == 1
                        ? CompletableFuture.completedFuture(result(first.service(), reply))
                        : query(instances.subList(1, instances.size()), request));
    }

    private static Result result(String service, DescribeReply reply) {
        String error = reply.getError();
        if (!error.isEmpty()) {
            return new Unavailable(Reason.FAILED, "Service " + service + " could not read the steps: "
                    + error.substring(0, Math.min(error.length(), MAX_ERROR_CHARS)));
        }
        return reply.getState().isEmpty()
                ? new Unavailable(Reason.NO_RECORD, "The workflow has not started, or its steps have expired.")
                : new Available(service, reply);
    }
}
