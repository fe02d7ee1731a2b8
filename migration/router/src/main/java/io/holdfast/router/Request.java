package io.holdfast.router;

import io.holdfast.api.Ids;
import io.holdfast.api.internal.TenantNames;
import io.holdfast.router.internal.journal.JournalId;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The identity and routing attributes of a request. Immutable: each setter returns a copy.
 *
 * <pre>{@code
 * Request request = Request.id(idempotencyKey).key(userId).merchant("m_1001");
 * }</pre>
 */
public final class Request {

    private static final int MAX_CHARS = 512;
    private static final int ID_CHARS_IN_GID = 36;
    private static final Pattern NOT_IN_GID = Pattern.compile("[^A-Za-z0-9_.-]");

    private final String id;
    private final @Nullable String key;
    private final @Nullable String merchant;
    private final @Nullable String domain;
    private final @Nullable String tenant;

    private final boolean hasOwnGid;

    private Request(String id, @Nullable String key, @Nullable String merchant, @Nullable String domain,
            @Nullable String tenant, boolean hasOwnGid) {
        this.id = id;
        this.hasOwnGid = hasOwnGid;
        this.key = key;
        this.merchant = merchant;
        this.domain = domain;
        this.tenant = tenant;
    }

    /**
     * Creates a request with the ID that the client sends on every retry, usually its {@code Idempotency-Key}. After a rejection the
     * client must use a new ID to try again.
     *
     * @throws IllegalArgumentException if the ID is blank or longer than 512 characters
     */
    public static Request id(String id) {
        if (id.isBlank() || id.length() > MAX_CHARS) {
            throw new IllegalArgumentException("the request ID has " + id.length() + " characters"
                    + (id.isBlank() ? " and is blank" : "") + "; allowed: 1 to " + MAX_CHARS);
        }
        return new Request(id, null, null, null, null, false);
    }

    /**
     * Creates a request whose caller chooses the gid, as dtm clients do. The gid is used unchanged.
     *
     * @throws IllegalArgumentException if the gid is invalid
     */
    public static Request gid(String gid) {
        String problem = Ids.gidProblem(gid);
        if (!problem.isEmpty()) {
            throw new IllegalArgumentException("the gid " + problem);
        }
        return new Request(gid, null, null, null, null, true);
    }

    /**
     * Sets the routing key, usually the user ID. A rule sends all requests with the same key to the same upstream. If it is null or
     * blank, the request ID is used.
     */
    public Request key(@Nullable String user) {
        return new Request(id, given(user), merchant, domain, tenant, hasOwnGid);
    }

    /** Sets the merchant, which selects merchant rules and is part of the request's identity. Null or blank means none. */
    public Request merchant(@Nullable String name) {
        String given = given(name);
        if (given != null && given.indexOf('\n') >= 0) {
            // It would be the id of another request of another merchant.
            throw new IllegalArgumentException("the merchant contains a line feed; allowed: a single line");
        }
        return new Request(id, key, given, domain, tenant, hasOwnGid);
    }

    /** Sets the domain, which selects domain rules. Null or blank means none. */
    public Request domain(@Nullable String name) {
        return new Request(id, key, merchant, given(name), tenant, hasOwnGid);
    }

    /**
     * Sets the tenant that prefixes the gid. It is not part of the request's identity, so IDs must be unique across tenants. Null or
     * blank means none.
     */
    public Request tenant(@Nullable String name) {
        String given = given(name);
        if (given != null && !TenantNames.isValid(given)) {
            throw new IllegalArgumentException("tenant \"" + given
                    + "\" is not allowed; allowed: " + TenantNames.ALLOWED);
        }
        return new Request(id, key, merchant, domain, given, hasOwnGid);
    }

    private static @Nullable String given(@Nullable String text) {
        return text == null || text.isBlank() ? null : text.strip();
    }

    String id() {
        return id;
    }

    /** What decides about the side. */
    String key() {
        return key == null ? id : key;
    }

    @Nullable
    String merchant() {
        return merchant;
    }

    @Nullable
    String domain() {
        return domain;
    }

    /** The key of its row: two merchants may use one order number. */
    String journalId(String service) {
        return hasOwnGid
                ? JournalId.ofGid(id)
                : JournalId.ofRequest(service, merchant == null ? "" : merchant, id);
    }

    /** Whether a gid is the one with which an upstream begins this request. */
    boolean isGidFor(String upstream, String gid) {
        return hasOwnGid || gid.startsWith(upstream + "-", gid.indexOf(':') + 1);
    }

    /** The gid of its transaction at an upstream. */
    String gid(String upstream, String journalId) {
        if (hasOwnGid) {
            return id;
        }
        String shown = NOT_IN_GID.matcher(id).replaceAll("_");
        return (tenant == null ? "" : tenant + ":") + upstream + "-"
                + (shown.length() > ID_CHARS_IN_GID ? shown.substring(0, ID_CHARS_IN_GID) : shown) + "-" + journalId;
    }
}
