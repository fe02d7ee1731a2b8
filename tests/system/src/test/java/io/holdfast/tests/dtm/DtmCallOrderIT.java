package io.holdfast.tests.dtm;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.components.FreePort;
import io.holdfast.router.internal.dtm.Http;
import io.holdfast.tests.process.DtmWire;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.Participant;
import io.holdfast.tests.process.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SuppressWarnings("deprecation") // uses the router's implementation types
class DtmCallOrderIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final AtomicBoolean isFirstDown = new AtomicBoolean(true);
    private final List<String> effects = new CopyOnWriteArrayList<>();
    private final Set<String> attempted = ConcurrentHashMap.newKeySet();

    private int respond(Participant.Call call) {
        attempted.add(call.gid());
        if (call.path().startsWith("/first") && isFirstDown.get()) {
            return 500;
        }
        effects.add(call.gid() + " " + call.branchId());
        return 200;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("extended")
    void sequentialCallsKeepTheOrderOfDtmAcrossARestart(boolean isDefault, @TempDir Path directory)
            throws Exception {
        Path config = Files.writeString(directory.resolve("holdfast.yaml"),
                isDefault ? "dtm: {}" : "dtm: {sequentialCalls: false}");
        try (Participant shop = new Participant(0, this::respond);
                ServerProcess server = ServerProcess.start(directory.resolve("data"), FreePort.choose(), "--config",
                        config.toString())) {
            server.awaitListening();
            try (DtmWire dtm = new DtmWire(server.url())) {
                if (!isDefault) {
                    dtm.post("prepare", DtmWire.transaction("before", "tcc"));
                    new Http(server.url(), "").postJson("/api/v1/migration/call-order", "{\"sequential\":true}");
                }
                dtm.post("prepare", DtmWire.transaction("tcc", "tcc"));
                dtm.post("registerBranch", DtmWire.branch("tcc", "01", shop.url() + "/second"));
                dtm.post("registerBranch", DtmWire.branch("tcc", "02", shop.url() + "/first"));
                dtm.post("submit", DtmWire.transaction("tcc", "tcc"));
                dtm.get("subscribe?topic=paid&url=" + shop.url() + "/first");
                dtm.get("subscribe?topic=paid&url=" + shop.url() + "/second");
                ObjectNode message = DtmWire.transaction("msg", "msg");
                message.putArray("steps").addObject().put("action", "topic://paid");
                dtm.post("submit", message);
            }
            Eventually.holds("both are attempted", LIMIT, () -> attempted.size() == 2);
            server.sigkill();
            assertThat(effects).isEmpty();

            isFirstDown.set(false);
            server.startAgain();
            Eventually.holds("all calls are made", LIMIT, () -> Set.copyOf(effects).size() == 4);
        }
        assertThat(effects).containsSubsequence("tcc 02", "tcc 01").containsSubsequence("msg 01-01", "msg 01-02");
    }
}
