package io.holdfast.node.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.config.Setting;
import io.holdfast.node.testing.TestServer;
import io.holdfast.protocol.Answers;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SignOutTest {

    private static final String SESSION = "/api/v1/session";

    @Test
    void signOutEndsOnlyThatSessionOnEveryNode(@TempDir Path one, @TempDir Path two, @TempDir Path three) {
        String[] ended;
        String[] other;
        try (TestServer second = node(two); TestServer first = node(one, second)) {
            ended = signIn(first);
            other = signIn(first);
            assertThat(second.get(SESSION, ended).status()).isEqualTo(200);

            assertThat(first.send(first.request(SESSION, ended).DELETE()).status()).isEqualTo(200);

            assertThat(first.get(SESSION, ended).status()).isEqualTo(401);
            assertThat(second.get(SESSION, ended).status()).isEqualTo(401);
            assertThat(second.get(SESSION, signIn(second)).status()).isEqualTo(200);
        }
        try (TestServer restarted = node(two); TestServer absent = node(three, restarted)) {
            for (TestServer node : List.of(restarted, absent)) {
                assertThat(node.get(SESSION, ended).status()).isEqualTo(401);
                assertThat(node.get(SESSION, other).status()).isEqualTo(200);
            }
        }
    }

    private static TestServer node(Path data, TestServer... peers) {
        TestServer node = TestServer.trusting("127.0.0.9", Map.of(Setting.DATA, List.of(data.toString())));
        node.server.keepSignOuts(() -> Stream.of(peers).map(peer -> URI.create(peer.server.url())).toList());
        return node;
    }

    private static String[] signIn(TestServer node) {
        String cookie = node
                .post(SESSION, Answers.object().put("actor", "ann").put("token", TestServer.TOKEN).toString())
                .response().headers().firstValue("set-cookie").orElseThrow();
        return new String[]{"cookie", cookie.split(";", 2)[0], "x-holdfast-console", "1"};
    }
}
