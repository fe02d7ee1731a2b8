package io.holdfast.client.remote;

import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.link.LinkProvider;
import io.holdfast.client.internal.remote.RemoteLink;
import io.holdfast.client.internal.remote.RemoteSettings;
import java.util.Map;

/**
 * The service provider for {@code holdfast.server=http://...} and {@code https://...}.
 *
 * @deprecated public only for {@link java.util.ServiceLoader}; use {@link io.holdfast.client.Holdfast#connect}
 */
@Deprecated
public final class RemoteProvider implements LinkProvider {

    /** For {@link java.util.ServiceLoader}. */
    public RemoteProvider() {
    }

    @Override
    public boolean serves(String server) {
        return server.startsWith("http://") || server.startsWith("https://");
    }

    @Override
    public String allowed() {
        return "a comma-separated list of http://HOST:PORT or https://HOST:PORT";
    }

    @Override
    public Link open(Map<String, String> settings) {
        return new RemoteLink(RemoteSettings.of(settings));
    }
}
