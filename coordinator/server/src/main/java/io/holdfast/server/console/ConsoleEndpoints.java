package io.holdfast.server.console;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServerBuilder;
import io.holdfast.console.ConsoleFiles;

/** Binds the files of the console. Each node serves them itself, also while it starts or has no leader. */
public final class ConsoleEndpoints {

    private final ConsoleFiles files = new ConsoleFiles();

    public void bind(ServerBuilder server) {
        HttpService service = (context, request) -> HttpResponse.of(
                () -> files.serve(context.path(), request.headers()), context.blockingTaskExecutor());
        server.route().path(ConsoleFiles.PATH_WITHOUT_SLASH).pathPrefix(ConsoleFiles.PATH)
                .methods(HttpMethod.GET, HttpMethod.HEAD).build(service);
    }
}
