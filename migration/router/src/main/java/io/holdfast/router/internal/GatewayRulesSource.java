package io.holdfast.router.internal;

import io.holdfast.router.engine.EngineException;
import io.holdfast.router.source.EtcdKey;
import io.holdfast.router.source.Reading;
import java.io.IOException;

/** Reads the rules through etcd's JSON gateway, which needs no additional library. */
final class GatewayRulesSource implements RulesSource {

    private final EtcdKey key;

    GatewayRulesSource(String address, String service, Runnable listener) {
        key = new EtcdKey(address, RulesSource.keyOf(service), reading -> listener.run());
    }

    /** Returns whether the address needs neither credentials nor TLS files. */
    static boolean supports(String address) {
        return !address.contains("@") && !address.contains("?")
                && System.getenv().getOrDefault("HOLDFAST_ETCD_USER", "").isEmpty();
    }

    @Override
    public Reading read() throws IOException {
        try {
            return key.read();
        } catch (EngineException | RuntimeException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        key.close();
    }
}
