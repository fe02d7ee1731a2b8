package io.holdfast.ingress.rest;

import com.linecorp.armeria.server.ServerBuilder;
import io.holdfast.ingress.http.Entrance;
import io.holdfast.protocol.Answers;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Tells whether a restore still awaits its review. It also responds without {@code --seata}, when no incident shows that. */
public final class SeataStatusEndpoint {

    public static final String PATH = "/api/v1/seata";

    private volatile Supplier<CompletableFuture<Boolean>> isSuspended = () -> CompletableFuture.completedFuture(true);

    public void bind(ServerBuilder server, Entrance entrance) {
        new RestRoutes(server, entrance).get(PATH, "getSeataStatus",
                request -> isSuspended.get()
                        .thenApply(suspended -> RestAnswers.ok(Answers.object().put("suspended", suspended))));
    }

    /** Called before the server accepts requests. */
    public void start(Supplier<CompletableFuture<Boolean>> source) {
        isSuspended = source;
    }
}
