package io.holdfast.tests.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.holdfast.components.FreePort;
import io.holdfast.rpc.dtm.DtmGrpc;
import io.holdfast.rpc.v1.BeginRequest;
import io.holdfast.rpc.v1.Branch;
import io.holdfast.rpc.v1.ClientFrame;
import io.holdfast.rpc.v1.CoordinatorGrpc;
import io.holdfast.rpc.v1.ServerFrame;
import io.holdfast.rpc.v1.StreamReply;
import io.holdfast.rpc.v1.StreamRequest;
import io.holdfast.testkit.component.Components;
import io.holdfast.testkit.tls.TestAuthority;
import io.holdfast.tests.process.Eventually;
import io.holdfast.tests.process.ServerProcess;
import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The configurations of docs/operations/proxy.md as they stand there, in front of a server that has a token. */
@Tag("nightly")
class ProxyPageIT {

    private static final Path PAGE = Path.of(System.getProperty("holdfast.root", "../.."), "docs/operations/proxy.md");
    private static final String HOST = "transactions.example.com";
    private static final String TOKEN = "correct-horse-battery";
    private static final Duration LIMIT = Duration.ofSeconds(60);
    /** Together more than a megabyte, after which nginx ends a stream unless it is told not to. */
    private static final int REQUESTS = 20;
    private static final ByteString PAYLOAD = ByteString.copyFrom(new byte[100_000]);

    @TempDir
    @SuppressWarnings("NullAway.Init") // set by JUnit
    private Path place;

    @SuppressWarnings("NullAway.Init") // set before each test
    private TestAuthority authority;
    @SuppressWarnings("NullAway.Init")
    private Path certificate;
    @SuppressWarnings("NullAway.Init")
    private ServerProcess server;
    private int port;

    @BeforeEach
    void start() throws Exception {
        Components.require("install curl", "curl");
        authority = TestAuthority.create(place.resolve("authority"));
        TestAuthority.Identity identity = authority.sign("proxy", "dns:" + HOST);
        // HAProxy wants both in one file; nginx finds what it looks for.
        certificate = Files.writeString(place.resolve("both.pem"),
                Files.readString(identity.certificate()) + Files.readString(identity.key()));
        port = FreePort.choose();
        Path token = Files.writeString(place.resolve("token"), TOKEN);
        server = ServerProcess.start(place.resolve("data"), FreePort.choose(), "--token-file", token.toString());
        server.awaitListening();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private static Version nginxVersion() throws IOException {
        Path nginx = Components.required("install nginx", "nginx");
        String printed = new ProcessBuilder(nginx.toString(), "-v").start().errorReader().readAllAsString();
        return Version
                .parse(Pattern.compile("\\d+(\\.\\d+)+").matcher(printed).results().findFirst().orElseThrow().group());
    }

    @Test
    void nginx() throws Exception {
        Path config = place.resolve("nginx.conf");
        String user = System.getProperty("user.name").equals("root") ? "user root;\n" : "";
        String folders = Stream.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
                .map(module -> module + "_temp_path " + place.resolve(module) + ";\n").collect(Collectors.joining());
        String site = block("nginx");
        if (nginxVersion().compareTo(Version.parse("1.25.1")) < 0) {
            // The page gives this form in a comment.
            site = site.replace("http2 on;", "").replace("listen 443 ssl;", "listen 443 ssl http2;");
        }
        Files.writeString(config, user + "pid " + place.resolve("pid") + ";\nevents {}\nhttp {\naccess_log off;\n"
                + folders + site.replace("listen 443", "listen 127.0.0.1:" + port)
                        .replaceAll("/etc/nginx/\\S+;", Matcher.quoteReplacement(certificate + ";"))
                + "}\n");
        through("nginx", "-p", place.toString(), "-c", config.toString(), "-e", "stderr", "-g", "daemon off;");
    }

    @Test
    void haproxy() throws Exception {
        Path config = place.resolve("haproxy.cfg");
        Files.writeString(config, block("haproxy").replace("bind :443", "bind 127.0.0.1:" + port)
                .replace("/etc/haproxy/transactions.pem", certificate.toString()));
        through("haproxy", "-f", config.toString());
    }

    private String block(String language) throws Exception {
        Matcher block = Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(PAGE));
        assertThat(block.find()).as("%s has a configuration of %s", PAGE, language).isTrue();
        return block.group(1).replace("127.0.0.1:36789", URI.create(server.url()).getAuthority());
    }

    private void through(String... proxy) throws Exception {
        proxy[0] = Components.required("install the package of that name", proxy[0]).toString();
        Path output = place.resolve("proxy.log");
        Process running = new ProcessBuilder(proxy).redirectErrorStream(true).redirectOutput(output.toFile()).start();
        ServerProcess.neverOutlives(running);
        try {
            Eventually.holds("the proxy passes requests on", LIMIT, () -> {
                assertThat(running.isAlive()).as("%s said %s", proxy[0], Files.readString(output)).isTrue();
                return curl("/health/ready").equals("{\"status\":\"ready\"} 200");
            });
            assertThat(curl("/api/v1/transactions", "-H", "Authorization: Bearer " + TOKEN, "-H",
                    "Content-Type: application/json", "-d", "{\"gid\":\"order-1\"}")).endsWith(" 201");
            assertThat(curl("/api/v1/transactions/order-1")).endsWith(" 401");
            grpc();
        } finally {
            running.destroy();
            running.waitFor();
        }
    }

    private String curl(String path, String... more) throws Exception {
        List<String> command = new ArrayList<>(List.of("curl", "-s", "--cacert",
                authority.certificate().toString(), "--resolve", HOST + ":" + port + ":127.0.0.1", "-w",
                " %{http_code}", "https://" + HOST + ":" + port + path));
        command.addAll(List.of(more));
        Process curl = new ProcessBuilder(command).start();
        return new String(curl.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private void grpc() throws Exception {
        Metadata token = new Metadata();
        token.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + TOKEN);
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", port).overrideAuthority(HOST)
                .sslContext(GrpcSslContexts.forClient().trustManager(authority.certificate().toFile()).build())
                .build();
        try {
            assertThat(DtmGrpc.newBlockingStub(channel)
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token))
                    .withDeadlineAfter(LIMIT.toSeconds(), TimeUnit.SECONDS).newGid(Empty.getDefaultInstance()).getGid())
                    .as("a gid from dtm's gRPC service").isNotEmpty();
            AtomicInteger done = new AtomicInteger();
            CompletableFuture<Void> end = new CompletableFuture<>();
            StreamObserver<ClientFrame> stream = CoordinatorGrpc.newStub(channel)
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(token))
                    .connect(new StreamObserver<>() {
                        @Override
                        public void onNext(ServerFrame frame) {
                            done.addAndGet(
                                    (int) frame.getRepliesList().stream().filter(StreamReply::hasStatus).count());
                        }

                        @Override
                        public void onError(Throwable failure) {
                            end.completeExceptionally(failure);
                        }

                        @Override
                        public void onCompleted() {
                            end.complete(null);
                        }
                    });
            for (int i = 1; i <= REQUESTS; i++) {
                stream.onNext(ClientFrame.newBuilder().addRequests(StreamRequest.newBuilder().setRequestId(i)
                        .setBegin(BeginRequest.newBuilder().setGid("streamed-" + i)
                                .addBranches(Branch.newBuilder().setBranchId("01").setPayload(PAYLOAD))))
                        .build());
            }
            Eventually.holds("all are answered", LIMIT, () -> done.get() == REQUESTS || end.isDone());
            assertThat(end).isNotDone();
        } finally {
            channel.shutdownNow();
        }
    }
}
