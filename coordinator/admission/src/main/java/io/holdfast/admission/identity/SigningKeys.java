package io.holdfast.admission.identity;

import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyType;
import com.nimbusds.jose.jwk.KeyUse;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The provider's public keys, downloaded in the background. Nimbus's own cache would block an event loop on a miss. */
final class SigningKeys implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SigningKeys.class);
    /** Limits how long a withdrawn key is accepted. */
    private static final long REFRESH_SECONDS = 300;
    /** Also limits the downloads that JWTs with unknown keys can cause. */
    private static final long RETRY_SECONDS = 5;
    private static final long TIMEOUT_SECONDS = 10;
    private static final int MAX_BYTES = 1 << 20;
    private static final JWKSelector SIGNING = new JWKSelector(
            new JWKMatcher.Builder().keyTypes(KeyType.RSA, KeyType.EC).keyUses(KeyUse.SIGNATURE, null).build());

    private final URI uri;
    private final InstantSource clock;
    private final Runnable onChange;
    private final Semaphore requests = new Semaphore(0);
    private final Thread thread;
    private volatile JWKSet keys = new JWKSet();
    private volatile @Nullable Instant failingSince;
    private volatile @Nullable String problem = "no response yet";
    private Instant requestedAt = Instant.EPOCH;

    SigningKeys(URI uri, InstantSource clock, Runnable onChange) {
        this.onChange = onChange;
        this.uri = uri;
        this.clock = clock;
        thread = Thread.ofPlatform().name("holdfast-jwks").daemon().start(this::run);
    }

    URI uri() {
        return uri;
    }

    long ageSeconds() {
        Instant since = failingSince;
        return since == null ? 0 : Duration.between(since, clock.instant()).toSeconds();
    }

    /** Why the last download gave no usable key; null if it did. */
    @Nullable
    String problem() {
        return problem;
    }

    List<JWK> select(JWKSelector selector) {
        return selector.select(keys);
    }

    synchronized void requestDownload() {
        Instant now = clock.instant();
        if (Duration.between(requestedAt, now).abs().toSeconds() >= RETRY_SECONDS) {
            requestedAt = now;
            requests.release();
        }
    }

    private void run() {
        try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            while (true) {
                download(client);
                if (requests.tryAcquire(failingSince == null ? REFRESH_SECONDS : RETRY_SECONDS, TimeUnit.SECONDS)) {
                    requests.drainPermits();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void download(HttpClient client) throws InterruptedException {
        Future<HttpResponse<String>> pending = client.sendAsync(HttpRequest.newBuilder(uri).build(),
                BodyHandlers.limiting(BodyHandlers.ofString(), MAX_BYTES));
        try {
            HttpResponse<String> response = pending.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (response.statusCode() != 200) {
                throw new IOException("HTTP status " + response.statusCode());
            }
            JWKSet previous = keys;
            keys = JWKSet.parse(response.body()).toPublicJWKSet();
            failingSince = null;
            problem = select(SIGNING).isEmpty() ? "the response contains no RSA or EC signing key" : null;
            if (!keys.getKeys().equals(previous.getKeys())) {
                onChange.run();
            }
        } catch (IOException | ExecutionException | TimeoutException | ParseException | RuntimeException e) {
            problem = String.valueOf(e instanceof ExecutionException ? e.getCause() : e);
            if (failingSince == null) {
                failingSince = clock.instant();
                LOG.atWarn().addKeyValue("why", e.toString())
                        .log("cannot download jwt.jwksUri: keeping the cached signing keys");
            }
        } finally {
            pending.cancel(true);
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
