package io.holdfast.node.data;

import io.holdfast.engine.StorageException;
import io.holdfast.runtime.DataDirectory;
import io.holdfast.runtime.process.OwnerOnly;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code holdfast store create}. */
@Command(name = "create", description = {"Creates a data directory in which a server may start with an empty store.",
        "Required where a store has existed before, or if store.mustExist is set. Run it as the server's user."}, mixinStandardHelpOptions = true)
public final class StoreCreateCommand implements Callable<Integer> {

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = "--data", paramLabel = "DIR", defaultValue = DataDirectory.DEFAULT, description = "Data directory (default: ${DEFAULT-VALUE}).")
    private Path data = Path.of(DataDirectory.DEFAULT);

    @Override
    public Integer call() throws IOException, StorageException {
        FirstStart first = new FirstStart(data);
        if (!first.isEmpty()) {
            throw new StorageException(StorageException.Kind.FAILED,
                    data + " already contains a store. Nothing was changed");
        }
        OwnerOnly.fromNowOn();
        first.permit();
        PrintWriter out = Objects.requireNonNull(spec, "picocli sets the spec before it calls").commandLine().getOut();
        out.println("the next server on " + data + " starts with an empty store");
        out.flush();
        return 0;
    }
}
