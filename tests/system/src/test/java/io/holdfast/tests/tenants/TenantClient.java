package io.holdfast.tests.tenants;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.holdfast.rpc.dtm.DtmGrpc;
import io.holdfast.rpc.v1.ClientFrame;
import io.holdfast.rpc.v1.CoordinatorGrpc;
import io.holdfast.rpc.v1.StreamReply;
import io.holdfast.rpc.v1.StreamRequest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Calls every protocol with one token. In JSON bodies, {@code '} stands for a quotation mark. */
record TenantClient(String url, HttpClient http, Channel channel, String token) {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int TIMEOUT_SECONDS = 40;

    record Response(int status, String body) {
        JsonNode json() throws IOException {
            return JSON.readTree(body);
        }
    }

    Response get(String path) throws Exception {
        return send("GET", path, "");
    }

    Response post(String path, String json) throws Exception {
        return send("POST", path, json);
    }

    Response send(String method, String path, String json) throws Exception {
        HttpResponse<String> response = http.send(HttpRequest.newBuilder(URI.create(url + path))
                .timeout(Duration.ofSeconds(TIMEOUT_SECONDS)).header("authorization", "Bearer " + token)
                .header("content-type", "application/json")
                .method(method, BodyPublishers.ofString(json.replace('\'', '"'))).build(), BodyHandlers.ofString());
        return new Response(response.statusCode(), response.body());
    }

    CoordinatorGrpc.CoordinatorBlockingStub grpc() {
        return CoordinatorGrpc.newBlockingStub(authenticated()).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    DtmGrpc.DtmBlockingStub dtm() {
        return DtmGrpc.newBlockingStub(authenticated()).withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    StreamReply stream(StreamRequest.Builder request) throws Exception {
        var call = CoordinatorGrpc.newBlockingV2Stub(authenticated()).connect();
        try {
            call.write(ClientFrame.newBuilder().addRequests(request.setRequestId(1)).build());
            return Objects.requireNonNull(call.read(TIMEOUT_SECONDS, TimeUnit.SECONDS)).getReplies(0);
        } finally {
            call.halfClose();
        }
    }

    private Channel authenticated() {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }
}
