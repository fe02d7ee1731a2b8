package io.holdfast.dtm.store;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.holdfast.admission.address.AddressGuard;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Command;
import io.holdfast.core.KindTerms;
import io.holdfast.core.Payload;
import io.holdfast.core.Reply;
import io.holdfast.dtm.format.DtmRequest;
import io.holdfast.dtm.format.DtmWorkflowInput;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Begins a transaction of any type, after checking every address that it will call. Thread-safe. */
public record DtmBegins(AddressGuard guard, DtmGidCase gids) {

    public CompletableFuture<Reply> begin(DtmRequest request, Command.Begin begin) {
        return ifAllowed(begin.gid(), calls(begin), () -> gids.begin(request.coordinator(), request.executor(), begin));
    }

    /** Submits a command unless the address of one of the calls is rejected. */
    public CompletableFuture<Reply> ifAllowed(String gid, List<BranchSpec> calls,
            Supplier<CompletableFuture<Reply>> submit) {
        return guard.check(gid, calls).thenCompose(rejected -> rejected == null
                ? submit.get()
                : completedFuture(Reply.refused(rejected.code(), String.valueOf(rejected.getMessage()), null)));
    }

    /** The branches, and the callback of a message or workflow. */
    public static List<BranchSpec> calls(Command.Begin begin) {
        if (!(begin.kindTerms() instanceof KindTerms.Owned owned)) {
            return begin.branches();
        }
        // Over gRPC the name of a workflow travels like a branch id, so it has to be one that gRPC can carry.
        String id = owned instanceof KindTerms.Workflow
                ? DtmWorkflowInput.stored(begin.attributes().customData()).name()
                : "00";
        List<BranchSpec> calls = new ArrayList<>(begin.branches());
        calls.add(new BranchSpec(id, owned.callback().url(), "", Payload.EMPTY));
        return calls;
    }
}
