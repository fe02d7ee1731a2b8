package io.holdfast.auth;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import io.holdfast.api.ErrorCode;
import io.holdfast.auth.AccessPolicy.Denial;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Slows down an address that sends many different wrong credentials. It sees only requests that have already failed, so valid credentials
 * from the same address are never affected. Repeating a revoked token is no guess, nor is a JWT or a session, whose signature
 * cannot be guessed. Thread-safe.
 */
public final class GuessLimit {

    public static final int MAX_GUESSES = 20;
    public static final Duration WINDOW = Duration.ofMinutes(1);

    private static final long DELAY_MILLIS = 250;
    /** Bounds the memory of delayed responses. Further ones are sent at once. */
    private static final int MAX_DELAYED = 2_048;
    /** Bounds the memory of the counts. The address whose last guess is oldest is dropped. */
    private static final int MAX_ADDRESSES = 10_000;
    /** One host usually has a whole /64. */
    private static final int IPV6_NETWORK_BYTES = 8;
    private static final Denial TOO_MANY = new Denial(ErrorCode.OVERLOADED,
            "the token is not valid, and this address has sent too many wrong tokens",
            "a valid token at any time; " + MAX_GUESSES + " different wrong ones per minute");

    private record Guesses(Set<Integer> hashes, Instant until) {}

    private final InstantSource clock;
    private final SequencedMap<String, Guesses> byAddress = new LinkedHashMap<>();
    private final Semaphore delayed = new Semaphore(MAX_DELAYED);

    public GuessLimit(InstantSource clock) {
        this.clock = clock;
    }

    /**
     * Returns the response to a denied request, and discards its body if the response is delayed.
     *
     * @param respond formats a denial for the request's protocol
     */
    public HttpResponse refuse(Peer peer, HttpRequest request, Denial denial, Function<Denial, HttpResponse> respond) {
        String credential = request.headers().get(HttpHeaderNames.AUTHORIZATION);
        if (!denial.equals(AccessPolicy.UNKNOWN_CALLER) || credential == null || admits(peer.address(), credential)) {
            return respond.apply(denial);
        }
        request.abort();
        return tooMany(respond);
    }

    /** Returns the response to a wrong token that the body of a request contains. */
    public HttpResponse refuse(Peer peer, String token, Denial denial, Function<Denial, HttpResponse> respond) {
        return admits(peer.address(), token) ? respond.apply(denial) : tooMany(respond);
    }

    private HttpResponse tooMany(Function<Denial, HttpResponse> respond) {
        return delay(respond.apply(TOO_MANY).mapHeaders(
                headers -> headers.toBuilder().setLong(HttpHeaderNames.RETRY_AFTER, WINDOW.toSeconds()).build()));
    }

    private HttpResponse delay(HttpResponse response) {
        return delayed.tryAcquire()
                ? HttpResponse.of(new CompletableFuture<HttpResponse>()
                        .completeOnTimeout(response, DELAY_MILLIS, TimeUnit.MILLISECONDS)
                        .whenComplete((_, _) -> delayed.release()))
                : response;
    }

    synchronized boolean admits(InetAddress address, String credential) {
        byte[] bytes = address.getAddress();
        String network = HexFormat.of()
                .formatHex(address instanceof Inet6Address ? Arrays.copyOf(bytes, IPV6_NETWORK_BYTES) : bytes);
        Instant now = clock.instant();
        Guesses guesses = byAddress.get(network);
        if (guesses == null || !now.isBefore(guesses.until())) {
            guesses = new Guesses(new HashSet<>(), now.plus(WINDOW));
        }
        byAddress.putLast(network, guesses);
        if (byAddress.size() > MAX_ADDRESSES) {
            byAddress.pollFirstEntry();
        }
        if (guesses.hashes().size() < MAX_GUESSES) {
            guesses.hashes().add(credential.hashCode());
        }
        return guesses.hashes().contains(credential.hashCode());
    }
}
