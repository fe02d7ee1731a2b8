package io.holdfast.api.internal;

import java.util.List;
import java.util.stream.Collectors;

/**
 * The keys with which services sign context headers for each other, whichever tokens they use. Each line of the coordinator's token yields
 * a root key, and each root key yields a key per tenant. Immutable.
 */
public final class ContextKeys {

    public static final ContextKeys NONE = new ContextKeys("", List.of());

    private static final String ROOT_LABEL = "holdfast-context-root-key";
    private static final String SEPARATOR = ";";

    private final String tenant;
    private final List<byte[]> keys;

    /** @param tenant the tenant that the keys belong to; empty for root keys */
    public ContextKeys(String tenant, List<byte[]> keys) {
        this.tenant = tenant;
        this.keys = keys.stream().map(byte[]::clone).toList();
    }

    /** Derives the keys of a caller from the coordinator's tokens. With an empty tenant, these are the root keys. */
    public static ContextKeys derive(List<byte[]> tokens, String tenant) {
        ContextKeys roots = new ContextKeys("",
                tokens.stream().map(token -> ContextSignature.hmac(token, ROOT_LABEL)).toList());
        return tenant.isEmpty() ? roots : new ContextKeys(tenant, roots.ofTenant(tenant));
    }

    /** The secret key material. */
    public List<byte[]> encoded() {
        return keys.stream().map(byte[]::clone).toList();
    }

    /** Signs with every key, so that one common key is enough during a rotation. Empty if no key covers the gid. */
    public String sign(String gid, String content) {
        return ofGid(gid).stream().map(key -> ContextSignature.of(content, key)).collect(Collectors.joining(SEPARATOR));
    }

    /** Whether one of the signatures was made with a key of the gid's tenant. */
    public boolean verify(String gid, String content, String signatures) {
        List<String> candidates = List.of(signatures.split(SEPARATOR, -1));
        return ofGid(gid).stream().map(key -> ContextSignature.of(content, key)).anyMatch(
                expected -> candidates.stream().anyMatch(candidate -> ContextSignature.isEqual(expected, candidate)));
    }

    /** Services do not know which tenants are declared, so every prefix has a key, including the empty one. */
    private List<byte[]> ofGid(String gid) {
        return ofTenant(gid.substring(0, Math.max(0, gid.indexOf(':'))));
    }

    private List<byte[]> ofTenant(String name) {
        if (tenant.isEmpty()) {
            return keys.stream().map(root -> ContextSignature.hmac(root, name)).toList();
        }
        return tenant.equals(name) ? keys : List.of();
    }
}
