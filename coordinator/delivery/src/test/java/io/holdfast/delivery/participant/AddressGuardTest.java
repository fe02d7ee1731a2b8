package io.holdfast.delivery.participant;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.admission.address.AddressGuard;
import io.holdfast.admission.address.AddressRejected;
import io.holdfast.admission.address.AllowList;
import io.holdfast.admission.address.ParticipantUrl;
import io.holdfast.api.ErrorCode;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Payload;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AddressGuardTest {

    private final AtomicReference<List<String>> addresses = new AtomicReference<>(List.of("127.0.0.1"));
    private final AddressGuard guard = new AddressGuard(AllowList.parse(List.of("127.0.0.0/8", "listed.example")),
            host -> {
                List<String> now = addresses.get();
                if (now.isEmpty()) {
                    throw new UnknownHostException(host);
                }
                return now.stream().map(InetAddress::ofLiteral).toList();
            });

    @AfterEach
    void stop() {
        guard.close();
    }

    @Test
    void anAddressOnTheListPassesAndNothingToCallPassesToo() {
        assertThat(check("http://127.9.9.9/x", "")).isNull();
    }

    @Test
    void anAddressThatIsNotOnTheListIsRefusedWithTheWayToAllowIt() {
        AddressRejected rejected = check("http://127.0.0.1/", "http://10.0.0.7:8080/x");

        assertThat(rejected).hasMessageContaining("10.0.0.7").hasMessageContaining("--allow 10.0.0.7")
                .extracting("code").isEqualTo(ErrorCode.ADDRESS_NOT_ALLOWED);
    }

    @Test
    void aNameNeedsAnAddressOnTheList() {
        assertThat(check("http://name.example/")).isNull();

        addresses.set(List.of("10.0.0.7", "10.0.0.8"));
        assertThat(check("http://name.example/")).hasMessageContaining("its address 10.0.0.7");
    }

    @Test
    void onlyTheAllowedAddressesOfANameAreCalled() throws Exception {
        addresses.set(List.of("10.0.0.7", "127.0.0.2", "127.0.0.1"));

        assertThat(check("http://name.example/")).isNull();
        assertThat(guard.resolve(ParticipantUrl.parse("http://name.example/")).get(5, TimeUnit.SECONDS))
                .containsExactly(InetAddress.ofLiteral("127.0.0.2"), InetAddress.ofLiteral("127.0.0.1"));
    }

    @Test
    void aSilentNameServerHoldsUpNobodyElse() throws Exception {
        CountDownLatch end = new CountDownLatch(1);
        Queue<String> asked = new ConcurrentLinkedQueue<>();
        try (AddressGuard patient = new AddressGuard(AllowList.parse(List.of("127.0.0.0/8")), host -> {
            asked.add(host);
            if (host.startsWith("silent")) {
                try {
                    end.await();
                } catch (InterruptedException e) {
                    throw new UnknownHostException(host);
                }
            }
            return List.of(InetAddress.ofLiteral("127.0.0.1"));
        })) {
            List<CompletableFuture<List<InetAddress>>> silent = new ArrayList<>();
            for (int i = 0; i < 600; i++) {
                silent.add(patient.resolve(ParticipantUrl.parse("http://silent" + i % 100 + ".example/")));
            }

            assertThat(patient.resolve(ParticipantUrl.parse("http://good.example/"))).succeedsWithin(5,
                    TimeUnit.SECONDS);
            assertThat(patient.check("g", List.of(new BranchSpec("01", "http://silent1.example/", "", Payload.EMPTY))))
                    .as("nothing is known against it").succeedsWithin(5, TimeUnit.SECONDS).isNull();
            end.countDown();
            assertThat(silent).allSatisfy(one -> assertThat(one).succeedsWithin(5, TimeUnit.SECONDS));
            assertThat(asked).as("one look-up for each name").hasSize(101);
        }
    }

    @ParameterizedTest
    @CsvSource({"a b%41,true", "äpfel,false", "' a',false", "'a ',false"})
    void anIdThatMetadataCannotCarryIsRefusedOverGrpcAlone(String id, boolean isCarried) {
        for (BranchSpec branch : List.of(new BranchSpec("01", "grpc://127.0.0.1:1/a.B/C", "", Payload.EMPTY),
                new BranchSpec("01", "", "grpc://127.0.0.1:1/a.B/C", Payload.EMPTY))) {
            assertThat(checkBranches(id, branch) == null).isEqualTo(isCarried);
        }
        assertThat(checkBranches("g", new BranchSpec(id, "grpc://127.0.0.1:1/a.B/C", "", Payload.EMPTY)) == null)
                .isEqualTo(isCarried);
        assertThat(checkBranches(id, new BranchSpec(id, "http://127.0.0.1:1/", "", Payload.EMPTY))).isNull();
    }

    @Test
    void aListedNameMayPointAnywhere() {
        addresses.set(List.of("10.0.0.7"));

        assertThat(check("http://listed.example/")).isNull();
    }

    @Test
    void aNameThatCannotBeResolvedIsRefused() {
        addresses.set(List.of());

        assertThat(check("http://name.example/")).hasMessageContaining("name.example");
    }

    @Test
    void aNameThatPointsElsewhereLaterIsNotCalled() throws Exception {
        ParticipantUrl url = ParticipantUrl.parse("http://name.example/");
        assertThat(check("http://name.example/")).isNull();

        addresses.set(List.of("169.254.169.254"));

        assertThat(guard.resolve(url)).failsWithin(5, TimeUnit.SECONDS).withThrowableOfType(Exception.class)
                .withMessageContaining("169.254.169.254");
    }

    private @Nullable AddressRejected check(String... urls) {
        return checkBranches("g", Stream.of(urls).map(url -> new BranchSpec("01", url, "", Payload.EMPTY))
                .toArray(BranchSpec[]::new));
    }

    private @Nullable AddressRejected checkBranches(String gid, BranchSpec... branches) {
        return guard.check(gid, List.of(branches)).orTimeout(5, TimeUnit.SECONDS).join();
    }
}
