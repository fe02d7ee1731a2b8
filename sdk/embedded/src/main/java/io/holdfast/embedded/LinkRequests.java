package io.holdfast.embedded;

import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import io.holdfast.client.internal.link.Choice;
import io.holdfast.client.internal.link.NewBranch;
import io.holdfast.client.internal.link.NewTransaction;
import io.holdfast.client.internal.link.Preparation;
import io.holdfast.client.internal.link.Registration;
import io.holdfast.client.internal.link.TraceContext;
import io.holdfast.core.Attributes;
import io.holdfast.core.Callback;
import io.holdfast.core.Command;
import io.holdfast.core.Payload;
import io.holdfast.engine.operations.Beginning;
import java.util.List;
import java.util.Map;

/** Converts the client's requests to those of the engine, with the values that a remote client would send to a server. */
final class LinkRequests {

    /** Stored with each transaction as the protocol that began it. */

    private LinkRequests() {
    }

    static Beginning beginning(NewTransaction transaction) {
        List<Attributes.Label> labels = transaction.labels().entrySet().stream()
                .map(label -> new Attributes.Label(label.getKey(), label.getValue())).toList();
        Mode mode = transaction.isSaga() ? Mode.SAGA : Mode.TCC;
        return new Beginning(Attributes.EMBEDDED, transaction.gid(), "", mode, transaction.deadline().toMillis(),
                labels,
                headers(transaction.trace()),
                new Beginning.PolicyRequest(Math.toIntExact(transaction.callTimeout().toMillis()), null, null, null,
                        null),
                transaction.isSaga(), branches(transaction.branches(), mode),
                transaction.trace().traceparent(), transaction.parentGid(), transaction.delay().toMillis(),
                transaction.endsWithListener());
    }

    private static List<Attributes.Header> headers(TraceContext trace) {
        return trace.isEmpty()
                ? List.of()
                : trace.headers().entrySet().stream()
                        .filter(header -> !header.getKey().equals(TraceContext.TRACEPARENT))
                        .map(header -> new Attributes.Header(header.getKey(), header.getValue())).toList();
    }

    static List<io.holdfast.engine.operations.NewBranch> branches(List<NewBranch> branches, Mode mode) {
        Operation forward = mode == Mode.SAGA ? Operation.ACTION : Operation.CONFIRM;
        Operation backward = mode == Mode.SAGA ? Operation.COMPENSATE : Operation.CANCEL;
        return branches.stream().map(branch -> new io.holdfast.engine.operations.NewBranch(branch.branchId(),
                branch.address(forward), branch.address(backward), Payload.of(branch.payload()), branch.after()))
                .toList();
    }

    static List<Command.Tried> tried(Registration registration) {
        return registration.tried().stream().map(tried -> {
            byte[] result = tried.result();
            return new Command.Tried(tried.branchId(), result == null ? null : Payload.of(result));
        }).toList();
    }

    static Command.Decide decision(String gid, Choice choice) {
        return new Command.Decide(gid, choice.decision(), choice.reason(), tryResults(choice.tryResults()),
                Command.CallChanges.NONE, choice.givenUp());
    }

    static Command.Prepare preparation(String gid, Preparation preparation) {
        return new Command.Prepare(gid, new Callback(preparation.callback(), preparation.checkAfter().toMillis()),
                preparation.givenUp(), tryResults(preparation.tryResults()));
    }

    private static List<Command.TryResult> tryResults(Map<String, byte[]> results) {
        return results.entrySet().stream()
                .map(result -> new Command.TryResult(result.getKey(), Payload.of(result.getValue()))).toList();
    }
}
