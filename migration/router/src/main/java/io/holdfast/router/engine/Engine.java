package io.holdfast.router.engine;

import io.holdfast.api.Mode;
import io.holdfast.router.internal.dtm.Http;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Queries a transaction engine, so that the router can resolve retries and verify rejections.
 *
 * <pre>{@code
 * Engine engine = Engine.holdfast("https://10.0.0.9:36789", token);
 * boolean committed = engine.find(gid).status().isCommit();
 * }</pre>
 *
 * <p>Implementations must be thread-safe. The built-in ones time out after three seconds per HTTP request. Their address may be a
 * comma-separated list of the nodes of a cluster.
 */
public interface Engine {

    /** Returns a client for the dtm server at an address such as {@code http://10.0.0.7:36789}. */
    static Engine dtm(String url) {
        return new DtmEngine(new Http(url, ""), true);
    }

    /**
     * Returns a client for dtm servers that share one store.
     *
     * @param token a bearer token; empty for none
     * @param tls verifies the servers' certificates; null for the JVM's trust store
     */
    static Engine dtm(List<String> urls, String token, @Nullable SSLContext tls) {
        return new DtmEngine(new Http(urls, token, tls), true);
    }

    /** Returns a client for a Holdfast server that requires no token. */
    static Engine holdfast(String url) {
        return holdfast(url, "");
    }

    /** Returns a client for a Holdfast server that authenticates with a bearer token. */
    static Engine holdfast(String url, String token) {
        return new HoldfastEngine(new Http(url, token));
    }

    /** Returns a client for a Holdfast cluster, with the parameters of {@link #dtm(List, String, SSLContext)}. */
    static Engine holdfast(List<String> urls, String token, @Nullable SSLContext tls) {
        return new HoldfastEngine(new Http(urls, token, tls));
    }

    /**
     * Returns a client for a read-only adapter that serves dtm's {@code query} and {@code all} endpoints, such as the Seata reader. An
     * unknown gid proves nothing there, so such a request needs manual review unless its outcome is in the journal.
     */
    static Engine reading(String url) {
        return new DtmEngine(new Http(url, ""), false);
    }

    /** Returns a client for replicas of a read-only adapter, with the parameters of {@link #dtm(List, String, SSLContext)}. */
    static Engine reading(List<String> urls, String token, @Nullable SSLContext tls) {
        return new DtmEngine(new Http(urls, token, tls), false);
    }

    /** Returns the state of a transaction, with {@link Status#UNKNOWN} if the engine has no record of it. */
    Finding find(String gid) throws EngineException;

    /** Like {@link #find}, but also reports whether a pending commit has to be verified when it ends. */
    default Inspection inspect(String gid) throws EngineException {
        return new Inspection(find(gid), false, false);
    }

    /**
     * Lists transactions, newest first if the engine's store supports that order.
     *
     * @param position {@link Page#next} of the previous page; empty for the first page
     */
    Page newest(String position, int limit) throws EngineException;

    /**
     * Blocks an unused gid, so that the engine rejects a delayed attempt.
     *
     * @param mode the mode of the flow that would use the gid
     * @return false if the gid could not be blocked; query it again
     */
    boolean forbid(String gid, Mode mode) throws EngineException;

    /** Returns whether an unknown gid proves that no such transaction began within the engine's retention period. */
    boolean provesAbsence();

    /** Returns whether beginning is idempotent, so that a flow may run again while its transaction is undecided. */
    boolean takesUpAgain();

    /** Returns the engine's address, for diagnostics. */
    String url();
}
