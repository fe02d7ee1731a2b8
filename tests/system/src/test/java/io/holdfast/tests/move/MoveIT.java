package io.holdfast.tests.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.components.Programs;
import io.holdfast.router.internal.dtm.Http;
import io.holdfast.router.internal.json.Json;
import io.holdfast.tests.process.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The program of examples/move moves from one engine to another while it takes orders: forward step by step, back when the new engine is
 * gone, and to the end. The old engine is a second Holdfast behind dtm's interface.
 */
@SuppressWarnings("deprecation") // uses the router's implementation types
class MoveIT {

    private static final String SETTINGS = """
            steps: [0%, 20%, 100%, drain]
            hold: {0%: 1ms}
            gates: {window: 2s, least: 20, slow: 100%}
            """;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path directory;

    private void ownMerchantFirst(MovingShop shop) throws IOException {
        Path rules = directory.resolve("rules.json");
        Files.writeString(rules,
                "{\"rules\": [{\"merchant_id\": \"m_1\", \"upstream\": \"holdfst\", \"weight\": 100}]}");
        assertThat(shop.move("rules", rules.toString()).out()).contains("holdfst", "allowed: dtm, holdfast");
        Files.writeString(rules, """
                {"rules": [{"merchant_id": "m_1", "upstream": "holdfast", "weight": 100},
                           {"upstream": "holdfast", "weight": 0}], "default": "dtm"}""");
        assertThat(shop.move("rules", rules.toString()).code()).isZero();
        assertThat(shop.move("status", "--key", "u1", "--merchant", "m_1").out()).contains("u1 is routed to holdfast");
        assertThat(shop.move("status", "--key", "u1").out()).contains("u1 is routed to dtm");
    }

    /** It refuses while somebody still uses the old engine, and signs the report after that. */
    private void finish(MovingShop shop) throws Exception {
        Path key = directory.resolve("key.pem");
        Path report = directory.resolve("report.json");
        KeyPair pair = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        Files.writeString(key, pem("PRIVATE KEY", pair.getPrivate().getEncoded()));
        String[] finish = {"finish", "--key", key.toString(), "--out", report.toString(), "--quiet"};
        new Http(shop.old.url(), "").post("/api/dtmsvr/submit",
                Map.of("gid", "monthly", "trans_type", "saga", "wait_result", true,
                        "steps", List.of(Map.of("action", shop.shop.url() + "/statement", "compensate", "")),
                        "payloads", List.of("{}")));

        MovingShop.Ended tooEarly = shop.move(with(finish, "1h"));
        assertThat(tooEarly.code()).isEqualTo(1);
        assertThat(tooEarly.out()).contains("/statement", "No report was written");

        Eventually.holds("the guard has seen it", Duration.ofSeconds(30), () -> shop.move(with(finish, "1ms")).out()
                .contains("--moved"));
        shop.awaitMove("finish", "--key", key.toString(), "--out", report.toString(), "--quiet",
                "1ms",
                "--moved", "/statement");
        for (Map<String, Object> figure : Json.objects(Json.readObject(Files.readString(report)).get("figures"))) {
            assertThat(shop.rows(Json.text(figure, "sql"))).as(Json.text(figure, "name"))
                    .isEqualTo(Objects.requireNonNull((List<?>) figure.get("rows")).size());
        }
        Signature signature = Signature.getInstance("Ed25519");
        signature.initVerify(pair.getPublic());
        signature.update(Files.readAllBytes(report));
        assertThat(signature.verify(Files.readAllBytes(directory.resolve("report.json.sig")))).isTrue();
        Optional<Path> openssl = Programs.find("openssl");
        if (openssl.isPresent()) {
            Path known = Files.writeString(directory.resolve("public.pem"),
                    pem("PUBLIC KEY", pair.getPublic().getEncoded()));
            assertThat(new ProcessBuilder(openssl.get().toString(), "pkeyutl", "-verify", "-pubin", "-inkey",
                    known.toString(), "-rawin", "-in", report.toString(), "-sigfile", report + ".sig").start()
                    .waitFor())
                    .isZero();
        }
    }

    private static String[] with(String[] command, String last) {
        String[] all = Arrays.copyOf(command, command.length + 1);
        all[command.length] = last;
        return all;
    }

    private static String pem(String what, byte[] key) {
        return "-----BEGIN " + what + "-----\n" + Base64.getMimeEncoder().encodeToString(key) + "\n-----END " + what
                + "-----\n";
    }

    @Test
    @Tag("extended")
    void aShopMovesWhileItSells() throws Exception {
        try (MovingShop shop = new MovingShop(directory, SETTINGS)) {
            shop.open(1);
            shop.awaitMove("advance");
            assertThat(shop.move("status").out()).contains("20%", "holdfast");

            shop.slowMillis = 1_000;
            shop.awaitHold();
            shop.fresh.sigkill();
            shop.slowMillis = 0;
            shop.awaitStatus("by guard");
            shop.fresh.startAgain();
            shop.fresh.awaitListening();

            ownMerchantFirst(shop);
            shop.awaitMove("advance", "20%");
            assertThat(shop.move("rollback").out()).contains("routed to dtm");
            shop.awaitMove("advance", "20%");
            shop.awaitMove("advance");
            shop.awaitMove("advance");
            assertThat(shop.move("status", "--json").out()).contains("\"step\":\"drain\"", "\"mismatches\":0");
            shop.judge();
            finish(shop);
            assertThat(shop.heard).hasSizeGreaterThan(200);
            assertThat(Integer.parseInt(shop.value("select count(distinct upstream) from holdfast_journal")))
                    .isEqualTo(2);
        }
    }
}
