package io.holdfast.agent.handoff;

import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.protocol.Veto;
import io.holdfast.agent.setting.Waiver;
import java.net.MalformedURLException;
import java.net.URL;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An HTTP request or an RPC of a transaction must carry the xid if it can write. */
public final class HttpRule {

    static final String XID = "TX_XID";

    /** A client sends {@code CONNECT} to its proxy, before the actual request. */
    private static final List<String> HARMLESS = Arrays.asList("GET", "HEAD", "OPTIONS", "CONNECT");

    private HttpRule() {
    }

    /** Throws after a veto. The method, the URL and the value of the header count by their text. */
    static <E extends Exception> void check(Origin origin, Object method, Object url, @Nullable Object xid,
            Function<String, E> refusal) throws E {
        if (origin.submitter.isIndependent()) {
            refuseRejoining(origin, url, xid, refusal);
        } else if (origin.submitter == Submitter.SAGA_STEP) {
            if (mayWrite(method, url)) {
                refuseInSagaStep(origin, describe(method, url), refusal);
            }
        } else if (isViolated(method, url, xid)) {
            refuse(origin, describe(method, url), "Set the header to the xid, on the thread that has it", refusal);
        } else if (joinsAnother(xid) && mayWrite(method, url)) {
            MisplacedXid.refuse(describe(method, url), refusal);
        }
    }

    /** An RPC does not tell whether it writes, so it counts as a {@code POST}. */
    static void checkRpc(Origin origin, String protocol, String service, Object authority, @Nullable Object xid) {
        String url = "https://" + authority;
        if (origin.submitter.isIndependent()) {
            refuseRejoining(origin, url, xid, IllegalStateException::new);
        } else if (origin.submitter == Submitter.SAGA_STEP) {
            if (!Infrastructure.isService(service) && isManaged(url)) {
                refuseInSagaStep(origin, "a " + protocol + " call of " + service, IllegalStateException::new);
            }
        } else if (!Infrastructure.isService(service) && isViolated("POST", url, xid)) {
            refuse(origin, "a " + protocol + " call of " + service + " at " + addressOf(url),
                    "Add Seata's " + protocol
                            + " integration to the client and the server, and call it on a thread that has the xid",
                    IllegalStateException::new);
        } else if (joinsAnother(xid) && !Infrastructure.isService(service) && isManaged(url)) {
            MisplacedXid.refuse("a " + protocol + " call of " + service, IllegalStateException::new);
        }
    }

    /** For a request that is checked on another thread, its receiver compares the xid with the {@link RequestMarker}. */
    private static boolean joinsAnother(@Nullable Object xid) {
        return xid != null && MisplacedXid.isPresent() && xid.toString().contains(String.valueOf(Seata.xid()));
    }

    /** An interceptor that forwards all headers of the incoming request would tie independent work to its transaction. */
    private static <E extends Exception> void refuseRejoining(Origin origin, Object url, @Nullable Object xid,
            Function<String, E> refusal) throws E {
        if (isMissing(xid) || !origin.isOf(String.valueOf(xid)) || !isManaged(url)) {
            return;
        }
        String reason = "a call to " + addressOf(url) + " would rejoin a suspended transaction, because it has the "
                + XID
                + " of the incoming request. Do not copy that header";
        if (origin.veto(reason)) {
            throw refusal.apply(Veto.refuse(reason));
        }
    }

    private static <E extends Exception> void refuse(Origin origin, String call, String remedy,
            Function<String, E> refusal) throws E {
        String reason = call + " would survive a rollback, because it has no " + XID + " header. " + remedy
                + ". If the call only reads or is independent, use Seata's propagation NOT_SUPPORTED, or list the host in "
                + Waiver.UNMANAGED_HOSTS.property()
                + (origin.submitter == Submitter.FENCED_TRY
                        ? ". If the Cancel undoes the call, use a fence of your own: useTCCFence skips it after a failed Try"
                        : "");
        if (origin.veto(reason)) {
            throw refusal.apply(Veto.refuse(reason));
        }
    }

    /** The xid does not help, because a Saga undoes nothing by itself. */
    private static <E extends Exception> void refuseInSagaStep(Origin origin, String call, Function<String, E> refusal)
            throws E {
        String reason = call
                + " would survive a rollback of the Saga fence, which also skips the compensation of work that has not committed."
                + " Give the call a state of its own with an idempotency key, always send its compensation, and list both in "
                + Waiver.NO_FENCE.property() + ". If it only reads, list the host in "
                + Waiver.UNMANAGED_HOSTS.property();
        if (origin.veto(reason)) {
            throw refusal.apply(Veto.refuse(reason));
        }
    }

    static boolean isViolated(Object method, Object url, @Nullable Object xid) {
        return isMissing(xid) && requiresXid() && mayWrite(method, url);
    }

    /** The waiver for all hosts includes the application's own services, so it leaves the checks of each request that has the xid. */
    static boolean requiresXid() {
        return !Waiver.UNMANAGED_HOSTS.listsAll();
    }

    static boolean isMissing(@Nullable Object xid) {
        return xid == null || xid.toString().trim().isEmpty();
    }

    private static boolean mayWrite(Object method, Object url) {
        return isWriting(method) && isManaged(url);
    }

    public static boolean isWriting(Object method) {
        return !HARMLESS.contains(method.toString().toUpperCase(Locale.ROOT));
    }

    /** Whether a request of this thread is the work of its transaction. */
    static boolean isManaged(Object url) {
        String address = addressOf(url);
        return !Waiver.UNMANAGED_HOSTS.names(address)
                && !Waiver.UNMANAGED_HOSTS.names(address.replaceFirst(":\\d+$", ""))
                && !Infrastructure.isTokenEndpoint(url.toString()) && !Infrastructure.isCalling();
    }

    /** Omits the rest of the URL, which can contain business data. */
    static String describe(Object method, Object url) {
        return "an HTTP " + method + " to " + addressOf(url);
    }

    static String addressOf(Object url) {
        try {
            // A URI has no host if the name contains an underscore.
            URL parsed = new URL(url.toString());
            return parsed.getHost() + ":" + (parsed.getPort() < 0 ? parsed.getDefaultPort() : parsed.getPort());
        } catch (MalformedURLException e) {
            return "an unknown host";
        }
    }
}
