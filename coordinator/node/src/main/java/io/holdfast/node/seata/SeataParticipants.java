package io.holdfast.node.seata;

import io.holdfast.core.Transaction;
import io.holdfast.engine.Participants;
import io.holdfast.runtime.call.ForwardingParticipants;
import io.holdfast.seata.translation.Incident;
import io.holdfast.seata.translation.MachineRecovery;
import io.holdfast.seata.translation.PhaseTwo;
import io.holdfast.seata.translation.Translator;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Sends the calls of transactions with resources to Seata's clients. Other calls pass unchanged. Thread-safe. */
public final class SeataParticipants extends ForwardingParticipants {

    private static final Result NO_PORT = new Result.Unknown(Trouble.NOT_CONNECTED,
            "this server does not accept Seata's clients: start it with --seata");

    private static final Result SUSPENDED = new Result.Unknown(Trouble.UNEXPECTED_ANSWER, Translator.SUSPENDED);

    private record Calls(PhaseTwo branches, MachineRecovery machines, RestoreGuard restores) {

        CompletableFuture<Result> call(Transaction transaction, Call call) {
            return restores.isSuspended().thenCompose(isSuspended -> isSuspended && Incident.of(transaction).isEmpty()
                    ? CompletableFuture.completedFuture(SUSPENDED)
                    : send(transaction, call));
        }

        private CompletableFuture<Result> send(Transaction transaction, Call call) {
            return MachineRecovery.handles(transaction, call)
                    ? machines.call(transaction, call)
                    : branches.call(transaction, call);
        }
    }

    private volatile @Nullable Calls started;
    private volatile BiConsumer<String, String> reachable = (address, partition) -> {
    };

    public SeataParticipants(Participants next) {
        super(next);
    }

    void start(PhaseTwo branches, MachineRecovery machines, RestoreGuard restores) {
        started = new Calls(branches, machines, restores);
    }

    void reachable(String address) {
        reachable.accept(address, "");
    }

    @Override
    public void whenReachable(BiConsumer<String, String> listener) {
        reachable = listener;
        next.whenReachable(listener);
    }

    @Override
    public void call(Call call, Consumer<Result> whenDone) {
        next.call(call, whenDone);
    }

    @Override
    public void callFor(Transaction transaction, Call call, Consumer<Result> whenDone) {
        if (!transaction.hasResources()) {
            next.callFor(transaction, call, whenDone);
            return;
        }
        Calls calls = started;
        if (calls == null) {
            whenDone.accept(NO_PORT);
            return;
        }
        var unused = CompletableFuture.completedFuture(call).thenCompose(each -> calls.call(transaction, each))
                .exceptionally(failure -> new Result.Unknown(Trouble.UNEXPECTED_ANSWER, failure.toString()))
                .thenAccept(whenDone);
    }
}
