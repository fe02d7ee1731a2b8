package io.holdfast.test;

import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.link.LinkProvider;
import java.util.Map;

/** {@code holdfast.server=test}: {@link HoldfastTest} sets it. */
public final class TestLinkProvider implements LinkProvider {

    static final String SERVER = "test";

    /** For {@link java.util.ServiceLoader}. */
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
