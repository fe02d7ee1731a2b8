package io.holdfast.router.internal;

import io.holdfast.router.source.Reading;
import java.io.IOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Uses the JSON gateway while gRPC fails, as it does behind an HTTP/1.1 proxy. Not thread-safe. */
final class FallbackRulesSource implements RulesSource {

    private final RulesSource grpc;
    private final Supplier<RulesSource> openGateway;
    private @Nullable RulesSource gateway;

    FallbackRulesSource(RulesSource grpc, Supplier<RulesSource> openGateway) {
        this.grpc = grpc;
        this.openGateway = openGateway;
    }

    @Override
    public Reading read() throws IOException {
        if (gateway != null) {
            try {
                return gateway.read();
            } catch (IOException e) {
                // The gateway client logs its own failures.
            }
        }
        try {
            Reading reading = grpc.read();
            closeGateway();
            return reading;
        } catch (IOException e) {
            if (gateway == null) {
                gateway = openGateway.get();
            }
            throw e;
        }
    }

    private void closeGateway() {
        if (gateway != null) {
            gateway.close();
            gateway = null;
        }
    }

    @Override
    public void close() {
        closeGateway();
        grpc.close();
    }
}
