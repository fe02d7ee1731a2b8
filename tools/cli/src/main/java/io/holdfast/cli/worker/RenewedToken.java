package io.holdfast.cli.worker;

import io.holdfast.cli.client.ClientException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The token of a worker, read again for each use. While it cannot be read, the previous one stays in force. Thread-safe. */
final class RenewedToken implements Supplier<@Nullable String> {

    /** Reads the token; null for none. */
    interface Source {
        @Nullable
        String read() throws ClientException;
    }

    private static final Logger LOG = LoggerFactory.getLogger(RenewedToken.class);

    private final Source source;
    private volatile @Nullable String last;

    /** @throws ClientException if it cannot be read now */
    RenewedToken(Source source) throws ClientException {
        this.source = source;
        this.last = source.read();
    }

    @Override
    public @Nullable String get() {
        try {
            last = source.read();
        } catch (ClientException e) {
            LOG.atError().addKeyValue("why", e.getMessage())
                    .log("cannot load the new token; continuing with the previous one");
        }
        return last;
    }
}
