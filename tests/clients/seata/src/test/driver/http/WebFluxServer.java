package driver.http;

import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.http.server.reactive.HttpHandler;
import org.springframework.http.server.reactive.ReactorHttpHandlerAdapter;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.config.DelegatingWebFluxConfiguration;
import org.springframework.web.reactive.function.client.WebClient;
import org.springframework.web.reactive.function.server.RouterFunction;
import org.springframework.web.reactive.function.server.RouterFunctions;
import org.springframework.web.reactive.function.server.ServerResponse;
import org.springframework.web.server.adapter.WebHttpHandlerBuilder;
import reactor.core.publisher.Mono;
import reactor.netty.http.server.HttpServer;

/** Serves one request with WebFlux. Its handler calls a receiver. */
final class WebFluxServer {

    @RestController
    public record Relay(String url) {
        @GetMapping("/webFluxController")
        public Mono<String> relay() {
            return WebClient.create(url).get().retrieve().bodyToMono(String.class);
        }
    }

    private WebFluxServer() {
    }

    static void call(String handler, String receiver) {
        Relay relay = new Relay(receiver);
        RouterFunction<ServerResponse> function = RouterFunctions.route()
                .GET(request -> !request.path().endsWith("Controller"),
                        request -> relay.relay().flatMap(ServerResponse.ok()::bodyValue))
                .build();
        try (var beans = new AnnotationConfigApplicationContext()) {
            beans.register(DelegatingWebFluxConfiguration.class);
            beans.registerBean(Relay.class, () -> relay);
            beans.registerBean(RouterFunction.class, () -> function);
            beans.refresh();
            HttpHandler root = handler.equals("webFluxRouter")
                    ? RouterFunctions.toHttpHandler(function)
                    : WebHttpHandlerBuilder.applicationContext(beans).build();
            var server = HttpServer.create().host("127.0.0.1").handle(new ReactorHttpHandlerAdapter(root)).bindNow();
            try {
                new RestTemplate().getForObject("http://127.0.0.1:" + server.port() + "/" + handler, String.class);
            } finally {
                server.disposeNow();
            }
        }
    }
}
