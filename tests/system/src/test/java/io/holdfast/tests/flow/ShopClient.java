package io.holdfast.tests.flow;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;

/** An HTTP client with the token {@code shop}, and the settings that declare it. */
final class ShopClient implements AutoCloseable {

    static final String ROOT = "correct-horse-battery";
    static final String SHOP = "hf_" + "a".repeat(64);
    static final String OPERATOR = "hf_" + "b".repeat(64);
    static final String ACME = "hf_" + "c".repeat(64);
    static final String TRANSACTIONS = "/api/v1/transactions";

    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    static String settings(String rules) throws NoSuchAlgorithmException {
        return """
                tenants: [acme]
                tokens:
                  shop: {role: service, sha256: %s}
                  ops: {role: operator, sha256: %s}
                  acme-shop: {role: service, tenant: acme, sha256: %s}
                flow-rules: [%s]
                version: 1
                """.formatted(sha256(SHOP), sha256(OPERATOR), sha256(ACME), rules);
    }

    private static String sha256(String token) throws NoSuchAlgorithmException {
        return HexFormat.of()
                .formatHex(MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8)));
    }

    /** Posts JSON that is written with single quotes. */
    HttpResponse<String> post(String url, String json, String... headers) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url)).timeout(Duration.ofSeconds(60))
                .header("authorization", "Bearer " + SHOP).header("content-type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')));
        for (int i = 0; i < headers.length; i += 2) {
            request.setHeader(headers[i], headers[i + 1]);
        }
        return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
