package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import feign.Capability;
import feign.Feign;
import feign.RequestLine;
import io.holdfast.api.GlobalTransaction;
import io.holdfast.client.Holdfast;
import io.holdfast.client.TransactionContext;
import io.holdfast.spring.internal.analysis.HeldObjects;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import kotlin.Pair;
import kotlin.collections.MapsKt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.web.client.RestClientAutoConfiguration;
import org.springframework.boot.autoconfigure.web.reactive.function.client.WebClientAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.http.HttpMethod;
import org.springframework.http.StreamingHttpOutputMessage;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.client.support.RestClientAdapter;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.client.support.WebClientAdapter;
import org.springframework.web.service.annotation.GetExchange;
import org.springframework.web.service.invoker.HttpExchangeAdapter;
import org.springframework.web.service.invoker.HttpServiceProxyFactory;

/** HTTP clients that an application makes itself carry its transactions too, in each request. */
class JoinedClientsTest {

    @Configuration(proxyBeanMethods = false)
    static class Application {
        @Bean
        RestTemplate template() {
            return new RestTemplate();
        }

        @Bean
        RestClient client() {
            return RestClient.create();
        }

        @Bean
        RestClient.Builder balanced() {
            return RestClient.builder();
        }

        @Bean
        WebClient web() {
            return WebClient.create();
        }

        @Bean
        Exchange exchange() {
            return proxy(RestClientAdapter.create(RestClient.create()));
        }

        @Bean
        Gateway gateway() {
            return new Gateway(RestClient.create(), new RestTemplate(), List.of(WebClient.create()),
                    proxy(WebClientAdapter.create(WebClient.create())));
        }

        private static Exchange proxy(HttpExchangeAdapter adapter) {
            return HttpServiceProxyFactory.builderFor(adapter).build().createClient(Exchange.class);
        }
    }

    interface Exchange {
        @GetExchange
        String get(URI address);
    }

    record Gateway(RestClient client, RestTemplate template, List<WebClient> webs, Exchange exchange) {}

    static class PostsWithANewClient {
        @GlobalTransaction
        public void order() {
            new RestTemplate().postForObject("/pay", "", String.class);
        }
    }

    static class PostsWithTheJdk {
        @GlobalTransaction
        public void order(HttpClient http) throws IOException, InterruptedException {
            http.send(HttpRequest.newBuilder().POST(BodyPublishers.noBody()).build(), BodyHandlers.ofString());
        }
    }

    static final class Http {
        static final RestClient CLIENT = RestClient.create();
    }

    static class PostsWithAStaticClient {
        @GlobalTransaction
        public void order() {
            Http.CLIENT.method(HttpMethod.POST).retrieve().toBodilessEntity();
        }
    }

    static class PostsWithAReplacedClient {
        private volatile RestClient client = RestClient.create();

        public void rotateKey() {
            client = RestClient.create();
        }

        @GlobalTransaction
        public void order() {
            client.post().retrieve().toBodilessEntity();
        }
    }

    static class PostsWithASuppliedClient {
        private final Supplier<RestClient> clients = RestClient::create;

        @GlobalTransaction
        public void order() {
            clients.get().post().retrieve().toBodilessEntity();
        }
    }

    static final class BankSdk {
        private final RestTemplate template = new RestTemplate();

        void pay() {
            template.exchange("/pay", HttpMethod.POST, null, String.class);
        }
    }

    static class PostsWithANewHelper {
        @GlobalTransaction
        public void order() {
            new BankSdk().pay();
        }
    }

    static class PostsBesideIndependentCode {
        @GlobalTransaction
        public void order(Executor tasks, List<String> audit) {
            TransactionContext.independently(() -> audit.add("order"));
            tasks.execute(audit::clear);
            new BankSdk().pay();
        }
    }

    static class PostsInAPlan {
        public void order(Holdfast holdfast) {
            holdfast.tcc().run(() -> new BankSdk().pay()).get();
        }
    }

    static class ReadsOrCarriesTheHeader {
        private static final RestClient OF_BEAN = RestClient.create();
        private final BankSdk held = new BankSdk();

        @GlobalTransaction
        public void joins() {
            OF_BEAN.post().retrieve().toBodilessEntity();
            held.pay();
        }

        @GlobalTransaction
        public void audits() {
            TransactionContext.independently(() -> Http.CLIENT.post().retrieve().toBodilessEntity());
        }

        @GlobalTransaction
        public void notifies(Executor tasks) {
            tasks.execute(() -> new BankSdk().pay());
        }

        public void postsAfterAPlan(Holdfast holdfast) {
            holdfast.tcc().run(held::pay).get();
            Http.CLIENT.post().retrieve().toBodilessEntity();
        }

        @GlobalTransaction
        public void read() {
            RestClient.create().get().retrieve().toBodilessEntity();
        }

        @GlobalTransaction
        public void order() {
            HttpRequest.Builder request = HttpRequest.newBuilder().POST(BodyPublishers.noBody());
            TransactionContext.current().headers().forEach(request::setHeader);
        }
    }

    interface FeignClient {
        @RequestLine("GET /")
        String get();
    }

    private final BlockingQueue<List<String>> headers = new LinkedBlockingQueue<>();
    private HttpServer server;
    private String url;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            headers.add(exchange.getRequestHeaders().getOrDefault("holdfast-context", List.of()));
            exchange.sendResponseHeaders(200, 2);
            exchange.getResponseBody().write("ok".getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        server.start();
        url = "http://" + server.getAddress().getHostString() + ":" + server.getAddress().getPort() + "/";
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private static void inApplication(Consumer<ApplicationContext> test) {
        Applications
                .with(HoldfastAutoConfiguration.class, JoiningAutoConfiguration.class,
                        RestClientAutoConfiguration.class, WebClientAutoConfiguration.class)
                .withPropertyValues("holdfast.server=embedded").withUserConfiguration(Application.class)
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    test.accept(context);
                });
    }

    /** The header of each request that a body has sent. */
    private List<List<String>> sent(ApplicationContext context, int count, Runnable body) {
        context.getBean(Holdfast.class).tcc().run(body::run).get();
        List<List<String>> sent = new ArrayList<>();
        try {
            while (sent.size() < count) {
                sent.add(Objects.requireNonNull(headers.poll(20, TimeUnit.SECONDS)));
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        return sent;
    }

    @Test
    void eachHttpClientSendsTheTransactionOnce() {
        inApplication(context -> {
            RestClient.Builder builder = context.getBean("balanced", RestClient.Builder.class);
            FeignClient feign = Feign.builder().addCapability(context.getBean(Capability.class))
                    .target(FeignClient.class, url);
            List<List<String>> sent = sent(context, 5, () -> {
                assertThat(feign.get()).isEqualTo("ok");
                context.getBean(RestTemplate.class).getForObject(url, String.class);
                context.getBean(RestClient.class).get().uri(url).retrieve().toBodilessEntity();
                builder.build().get().uri(url).retrieve().toBodilessEntity();
                context.getBean(WebClient.class).get().uri(url).retrieve().toBodilessEntity().block();
            });
            assertThat(sent).allSatisfy(header -> assertThat(header).hasSize(1)).doesNotHaveDuplicates();
        });
    }

    /** An interceptor would make Spring buffer the body. */
    @Test
    void outsideATransactionBodiesAreStreamed() {
        inApplication(context -> {
            List<RestClient> clients = List.of(context.getBean(RestClient.class),
                    context.getBean("balanced", RestClient.Builder.class).build().mutate().build());
            for (RestClient client : clients) {
                client.post().uri(url).httpRequest(request -> assertThat(request)
                        .isInstanceOf(StreamingHttpOutputMessage.class)).retrieve().toBodilessEntity();
            }
            context.getBean(RestTemplate.class).execute(url, HttpMethod.POST,
                    request -> assertThat(request).isInstanceOf(StreamingHttpOutputMessage.class), null);
            assertThat(headers).hasSize(3).allSatisfy(header -> assertThat(header).isEmpty());
        });
    }

    /** The second request begins on the thread that has received the first answer. */
    @Test
    void aRequestAfterAnotherSendsTheTransactionToo() {
        inApplication(context -> {
            WebClient web = context.getBean(WebClient.Builder.class).build();
            List<List<String>> sent = sent(context, 2,
                    () -> web.get().uri(url).retrieve().bodyToMono(String.class)
                            .flatMap(first -> web.get().uri(url).retrieve().bodyToMono(String.class)).block());
            assertThat(sent).allSatisfy(header -> assertThat(header).hasSize(1)).doesNotHaveDuplicates();
        });
    }

    @Test
    void soDoesAClientThatABeanHolds() {
        inApplication(context -> {
            Gateway gateway = context.getBean(Gateway.class);
            List<List<String>> sent = sent(context, 5, () -> {
                context.getBean(Exchange.class).get(URI.create(url));
                gateway.exchange().get(URI.create(url));
                gateway.client().get().uri(url).retrieve().toBodilessEntity();
                gateway.template().getForObject(url, String.class);
                gateway.webs().get(0).get().uri(url).retrieve().toBodilessEntity().block();
            });
            assertThat(sent).allSatisfy(header -> assertThat(header).hasSize(1)).doesNotHaveDuplicates();
        });
    }

    record Regions(Object clients) {}

    @Test
    void clientsAreFoundInArraysAndInTheContainersOfKotlin() {
        RestClient client = RestClient.create();
        Map<String, RestClient> built = MapsKt.createMapBuilder();
        built.put("eu", client);
        for (Object container : List.of(new RestClient[]{client}, built, List.of(new Pair<>("eu", client)),
                Optional.of(client))) {
            assertThat(HeldObjects.of(new Regions(container), RestClient.class::isInstance)).containsExactly(client);
        }
    }

    @Test
    void aBodyCannotPostWithAnyOtherClient() {
        var application = Applications.with(HoldfastAutoConfiguration.class, JoiningAutoConfiguration.class)
                .withPropertyValues("holdfast.server=test");
        for (Class<?> caller : List.of(PostsWithANewClient.class, PostsWithTheJdk.class, PostsWithAStaticClient.class,
                PostsWithANewHelper.class, PostsBesideIndependentCode.class, PostsInAPlan.class,
                PostsWithAReplacedClient.class, PostsWithASuppliedClient.class)) {
            application.withBean(caller)
                    .run(context -> assertThat(context).getFailure().hasStackTraceContaining("[holdfast T15]"));
            application.withBean(caller).withPropertyValues("holdfast.checks=T15")
                    .run(context -> assertThat(context).hasNotFailed());
        }
        application.withBean(ReadsOrCarriesTheHeader.class).run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void anIndependentRequestLosesACopiedHeader() {
        inApplication(
                context -> context.getBean(Holdfast.class).tcc().run(() -> TransactionContext.independently(() -> {
                    context.getBean(RestClient.class).post().uri(url).header("Holdfast-Context", "copied").body("text")
                            .httpRequest(request -> assertThat(request).isInstanceOf(StreamingHttpOutputMessage.class))
                            .retrieve()
                            .toBodilessEntity();
                    context.getBean(WebClient.class).get().uri(url).header("Holdfast-Context", "copied").retrieve()
                            .toBodilessEntity().block();
                    Feign.builder().addCapability(new OutgoingFeignRequests())
                            .requestInterceptor(request -> request.header("Holdfast-Context", "copied"))
                            .target(FeignClient.class, url).get();
                })).get());

        assertThat(headers).hasSize(3).allMatch(List::isEmpty);
    }
}
