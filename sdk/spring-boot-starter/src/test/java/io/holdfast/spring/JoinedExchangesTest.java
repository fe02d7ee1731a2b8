package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.CancelledException;
import io.holdfast.client.Holdfast;
import io.holdfast.client.Outcome;
import java.net.InetAddress;
import java.util.function.BiConsumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.web.embedded.tomcat.TomcatReactiveWebServerFactory;
import org.springframework.boot.web.server.WebServer;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.config.EnableWebFlux;
import org.springframework.web.server.adapter.WebHttpHandlerBuilder;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** A service on WebFlux is called within a transaction, with a real server between caller and service. */
class JoinedExchangesTest {

    private static final Tickets TICKETS = new Tickets();

    @Configuration(proxyBeanMethods = false)
    @EnableWebFlux
    static class Application {
        @Bean
        DataSource db() {
            return Databases.fresh();
        }

        @Bean
        Ticket ticket() {
            return TICKETS;
        }

        @Bean
        RestClient http() {
            return RestClient.create();
        }

        @Bean
        Counter counter(Ticket ticket) {
            return new Counter(ticket);
        }
    }

    @RestController
    record Counter(Ticket ticket) {

        /** Blocks, so it takes another thread. */
        @GetMapping("/")
        Mono<String> hold(@RequestParam("seat") String seat) {
            return Mono.fromCallable(() -> {
                ticket.hold(seat);
                if (seat.equals("broken")) {
                    throw new ArithmeticException("no receipt");
                }
                return seat;
            }).subscribeOn(Schedulers.boundedElastic());
        }

        @ExceptionHandler
        String handled(ArithmeticException failure) {
            return String.valueOf(failure.getMessage());
        }
    }

    private static void serve(BiConsumer<ApplicationContext, String> test) {
        new ReactiveWebApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(HoldfastAutoConfiguration.class,
                        JoiningAutoConfiguration.class))
                // The build has properties that begin with holdfast too.
                .withInitializer(context -> context.getEnvironment().getPropertySources()
                        .remove(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME))
                .withPropertyValues("holdfast.server=embedded").withUserConfiguration(Application.class)
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    TomcatReactiveWebServerFactory tomcat = new TomcatReactiveWebServerFactory(0);
                    tomcat.setAddress(InetAddress.getLoopbackAddress());
                    WebServer server = tomcat.getWebServer(WebHttpHandlerBuilder.applicationContext(context).build());
                    server.start();
                    try {
                        test.accept(context, "http://localhost:" + server.getPort());
                    } finally {
                        server.stop();
                    }
                });
    }

    @Test
    void aRequestJoinsOnWhicheverThreadItRuns() {
        serve((context, url) -> {
            RestClient http = context.getBean(RestClient.class);
            context.getBean(Holdfast.class).tcc()
                    .run(() -> http.get().uri(url + "/?seat=a").retrieve().toBodilessEntity()).get();
            assertThat(TICKETS.next(2)).containsExactly("hold a", "sell a");
        });
    }

    @Test
    void aMalformedHeaderIsRefused() {
        serve((context, url) -> assertThatThrownBy(() -> RestClient.create().get().uri(url + "/?seat=a")
                .header("holdfast-context", "someone").retrieve().toBodilessEntity())
                .isInstanceOf(HttpClientErrorException.BadRequest.class));
    }

    @Test
    void anExceptionThatIsAnsweredWithSuccessIsNotConfirmed() {
        serve((context, url) -> {
            RestClient http = context.getBean(RestClient.class);
            Outcome<Void> outcome = context.getBean(Holdfast.class).tcc().run(() -> assertThat(
                    http.get().uri(url + "/?seat=broken").retrieve().body(String.class)).isEqualTo("no receipt"));
            assertThat(TICKETS.next(2)).containsExactly("hold broken", "free broken");
            assertThatThrownBy(outcome::get).isInstanceOf(CancelledException.class);
        });
    }
}
