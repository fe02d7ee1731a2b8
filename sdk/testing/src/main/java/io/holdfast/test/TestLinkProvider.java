package io.holdfast.test;

import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.link.LinkProvider;
import java.util.Map;

/** Provides the test coordinator for {@code holdfast.server=test}, which {@link HoldfastTest} sets automatically. */
public final class TestLinkProvider implements LinkProvider {

    static final String SERVER = "test";

    /** Called by {@link java.util.ServiceLoader}. */
    public TestLinkProvider() {
    }

    @Override
    public boolean serves(String server) {
        return server.equals(SERVER);
    }

    @Override
    public String allowed() {
        return SERVER;
    }

    @Override
    public Link open(Map<String, String> settings) {
        return TestLink.open();
    }
}
