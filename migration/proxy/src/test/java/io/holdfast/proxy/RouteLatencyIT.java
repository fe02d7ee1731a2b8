package io.holdfast.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.client.WebClient;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.Server;
import io.holdfast.router.internal.journal.Journal;
import io.holdfast.router.internal.journal.JournalId;
import io.holdfast.router.internal.journal.Note;
import io.holdfast.router.internal.journal.Row;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares the latency that the proxy adds with that of a plain reverse proxy that makes the journal's two writes. One caller sends Sagas
 * to all variants in alternating blocks, so that they share the machine's conditions.
 */
@Tag("nightly")
class RouteLatencyIT {

    private static final int ROUNDS = Integer.getInteger("holdfast.rounds", 400);
    private static final int BLOCK = 25;
    private static final double MAX_RATIO = 1.5;

    private record Variant(WebClient client, Supplier<String> gids, List<Long> nanos) {
        Variant(String url, Supplier<String> gids) {
            this(WebClient.of(url.replace("http", "h1c")), gids, new ArrayList<>());
        }

        void submit() {
            String body = "{\"gid\": \"" + gids.get() + "\", \"trans_type\": \"saga\", \"payloads\": [\"{}\"],"
                    + " \"steps\": [{\"action\": \"http://127.0.0.1/a\", \"compensate\": \"http://127.0.0.1/b\"}]}";
            long began = System.nanoTime();
            HttpStatus status = client.blocking().post(Call.REST + "submit", body).status();
            nanos.add(System.nanoTime() - began);
            assertThat(status).isEqualTo(HttpStatus.OK);
        }

        /** The first half of the run is the warm-up. */
        double medianMicros() {
            return nanos.stream().skip(nanos.size() / 2).sorted().toList().get(nanos.size() / 4) / 1e3;
        }
    }

    private static Server plainProxy(TestProxy proxy, Supplier<String> gids) {
        WebClient engine = WebClient.of(proxy.fresh.url.replace("http", "h1c"));
        Journal journal = new Journal(proxy.database, proxy.service, "plain");
        Server server = Server.builder().http(new InetSocketAddress("127.0.0.1", 0))
                .service("glob:/**", (context, request) -> HttpResponse.of(request.aggregate().thenApplyAsync(whole -> {
                    String gid = gids.get();
                    Row row = Objects.requireNonNull(
                            journal.fix(new Journal.Fixing(JournalId.ofGid(gid), gid, "holdfast", null, 1, 1)));
                    AggregatedHttpResponse response = engine.blocking().post(whole.path(), whole.content());
                    journal.tell(new Note(row.id(), row.upstream(), "later", "", "", 0, false), false);
                    return response.toHttpResponse();
                }, context.blockingTaskExecutor()))).build();
        server.start().join();
        return server;
    }

    @Test
    void addsAtMostHalfAsMuchAgainAsAPlainProxyWithTheJournalWrites() throws Exception {
        AtomicInteger count = new AtomicInteger();
        Supplier<String> ownGids = () -> "latency-" + count.incrementAndGet();
        try (TestProxy proxy = new TestProxy(); Server baseline = plainProxy(proxy, ownGids)) {
            proxy.start();
            Variant direct = new Variant(proxy.fresh.url, ownGids);
            Variant plain = new Variant("http://127.0.0.1:" + baseline.activeLocalPort(), ownGids);
            Variant issued = new Variant(proxy.server().url(),
                    new IssuedGids(proxy.service, Duration.ofDays(1), InstantSource.system())::next);
            Variant own = new Variant(proxy.server().url(), ownGids);
            for (int round = 0; round < ROUNDS; round++) {
                for (Variant variant : List.of(direct, plain, issued, own)) {
                    for (int i = 0; i < BLOCK; i++) {
                        variant.submit();
                    }
                }
                proxy.fresh.calls.clear();
            }
            double added = plain.medianMicros() - direct.medianMicros();
            double issuedRatio = (issued.medianMicros() - direct.medianMicros()) / added;
            double ownRatio = (own.medianMicros() - direct.medianMicros()) / added;
            System.out.printf(Locale.ROOT,
                    "direct %.0f us; baseline adds %.0f us; ratio %.2f with issued gids, %.2f with the client's gids%n",
                    direct.medianMicros(), added, issuedRatio, ownRatio);

            assertThat(issuedRatio).isLessThanOrEqualTo(MAX_RATIO);
            assertThat(ownRatio).isLessThanOrEqualTo(MAX_RATIO);
        }
    }
}
