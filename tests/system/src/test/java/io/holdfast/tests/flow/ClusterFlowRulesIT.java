package io.holdfast.tests.flow;

import static io.holdfast.tests.flow.ShopClient.TRANSACTIONS;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.components.EtcdServer;
import io.holdfast.testkit.component.Components;
import io.holdfast.testkit.component.OwnSite;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Place;
import io.holdfast.tests.process.ServerGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One rate for three nodes, with settings in etcd. */
@Tag("nightly")
class ClusterFlowRulesIT {

    private static final String KEY = "/holdfast/settings";
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    /** The load is twice as high. */
    private static final int RATE = 50;

    /** @param status 0 if there was no response */
    private record Attempt(long sentMillis, long answeredMillis, int status) {}

    private final Queue<Attempt> attempts = new ConcurrentLinkedQueue<>();
    private final SoftAssertions softly = new SoftAssertions();

    @Test
    void rateFollowsEtcdAndSurvivesTheLeader(@TempDir Path directory) throws Exception {
        Components.require(EtcdServer.programs());
        try (OwnSite site = OwnSite.create("etcd"); ShopClient client = new ShopClient()) {
            EtcdServer etcd = EtcdServer.start(site);
            etcd.put(KEY, settings(2 * RATE + 5, 1));
            try (ServerGroup group = new ServerGroup(directory, Collections.nCopies(3, Place.HERE),
                    "token: " + ShopClient.ROOT + "\nsettings: " + etcd.address() + "\n", ShopClient.ROOT);
                    ExecutorService senders = Executors.newVirtualThreadPerTaskExecutor();
                    ScheduledExecutorService ticks = Executors.newSingleThreadScheduledExecutor()) {
                List<String> urls = group.urls();
                AtomicInteger sent = new AtomicInteger();
                var unused = ticks.scheduleAtFixedRate(
                        () -> senders.execute(() -> begin(client, urls.get(sent.getAndIncrement() % urls.size()))), 0,
                        1_000 / (2 * RATE), TimeUnit.MILLISECONDS);
                awaitSteadyLoad();

                addedTokenRefusesNothing(etcd, client, urls.getFirst());
                newRateAppliesWithinASecond(etcd, client, urls);
                newLeaderContinues(etcd, group);
                softly.assertAll();
            }
        }
    }

    private void newRateAppliesWithinASecond(EtcdServer etcd, ShopClient client, List<String> urls) throws Exception {
        etcd.put(KEY, settings(0, 600));
        long millis = Eventually.holds("the new rate applies", TIMEOUT,
                () -> client.post(urls.getFirst() + TRANSACTIONS, "{}").body().contains("the limit is 0 "));
        System.out.println("new rate after " + millis + " ms");
        softly.assertThat(millis).isLessThan(1_000);
        for (String url : urls) {
            assertThat(client.post(url + TRANSACTIONS, "{}").body()).contains("\"rule\":\"shop/default/QPS\"");
        }
    }

    private void addedTokenRefusesNothing(EtcdServer etcd, ShopClient client, String url) throws Exception {
        String complete = settings(2 * RATE + 5, 1);
        long start = now();
        for (String document : List.of(complete.replaceAll("  ops:.*\n", ""), complete)) {
            etcd.put(KEY, document);
            int expected = document.equals(complete) ? 201 : 401;
            Eventually.holds("the token has changed", TIMEOUT, () -> client
                    .post(url + TRANSACTIONS, "{}", "authorization", "Bearer " + ShopClient.OPERATOR)
                    .statusCode() == expected);
        }
        observe(3);
        softly.assertThat(attempts.stream().filter(one -> one.sentMillis >= start && one.status != 201)
                .collect(Collectors.groupingBy(Attempt::status, Collectors.counting()))).as("failed begins by status")
                .isEmpty();
    }

    private void newLeaderContinues(EtcdServer etcd, ServerGroup group) throws Exception {
        etcd.put(KEY, settings(RATE, 600));
        observe(2);
        long start = now();
        observe(2);
        group.get(group.awaitLeader()).sigkill();
        long killed = now();
        Eventually.holds("a new leader admits begins", TIMEOUT, () -> !admittedSince(killed).isEmpty());
        long resumed = now();
        observe(5);

        List<Attempt> admitted = admittedSince(start);
        long afterFailover = admittedSince(resumed).stream().filter(one -> one.sentMillis < resumed + 3_000).count();
        double excess = 0;
        for (Attempt first : admitted) {
            long[] ends = admitted.stream().filter(one -> one.sentMillis >= first.sentMillis)
                    .mapToLong(Attempt::answeredMillis).sorted().toArray();
            for (int i = 0; i < ends.length; i++) {
                excess = Math.max(excess, i + 1 - RATE * (ends[i] - first.sentMillis) / 1_000.0);
            }
        }
        System.out.println("after the failover: " + afterFailover + " begins in 3 s; largest excess " + excess);
        softly.assertThat(afterFailover).isGreaterThan(3 * RATE * 9 / 10);
        softly.assertThat(excess).as("begins above the rate in any interval").isLessThanOrEqualTo(RATE);
    }

    private void begin(ShopClient client, String url) {
        long sent = now();
        try {
            int status = client.post(url + TRANSACTIONS, "{}").statusCode();
            attempts.add(new Attempt(sent, now(), status));
        } catch (IOException e) {
            attempts.add(new Attempt(sent, now(), 0));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Cold nodes fall behind, and the rule rightly refuses the burst with which they catch up. */
    private void awaitSteadyLoad() throws Exception {
        Eventually.holds("the nodes keep up with the load", TIMEOUT.multipliedBy(2), () -> {
            attempts.clear();
            observe(5);
            return attempts.stream().allMatch(one -> one.status == 201 && one.answeredMillis - one.sentMillis < 500);
        });
    }

    /** Waits for the responses to this many seconds of load. */
    private void observe(int seconds) throws Exception {
        long start = now();
        Eventually.holds("the load continues", TIMEOUT,
                () -> attempts.stream().filter(one -> one.sentMillis >= start).count() >= 2L * RATE * seconds);
    }

    private List<Attempt> admittedSince(long millis) {
        return attempts.stream().filter(one -> one.status == 201 && one.sentMillis >= millis).toList();
    }

    private static String settings(int count, int warmUpSeconds) throws Exception {
        return ShopClient.settings(
                "{resource: shop, controlBehavior: WARM_UP, count: " + count + ", warmUpPeriodSec: " + warmUpSeconds
                        + "}");
    }

    private static long now() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}
