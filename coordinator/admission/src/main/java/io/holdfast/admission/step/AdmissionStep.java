package io.holdfast.admission.step;

import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import java.util.concurrent.CompletableFuture;

/** One step on a command's way to the engine. It serves all callers, so it is thread-safe, and it never blocks. */
@FunctionalInterface
public interface AdmissionStep {

    AdmissionStep NONE = (command, chain) -> chain.proceed(command);

    /** Refuses the command, or passes it to {@link Chain#proceed}, possibly changed or later. */
    CompletableFuture<Reply> admit(Command command, Chain chain);
}
