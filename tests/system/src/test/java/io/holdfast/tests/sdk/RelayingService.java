package io.holdfast.tests.sdk;

import io.holdfast.client.Holdfast;
import io.holdfast.tests.sdk.TracedServices.Stock;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** The Spring Boot application of {@link SharedCoordinatorIT}. It reserves stock, or asks another instance to. */
@EnableAutoConfiguration(exclude = HibernateJpaAutoConfiguration.class)
@Import(RelayingService.Endpoints.class)
public class RelayingService {

    public static void main(String[] arguments) {
        SpringApplication.run(RelayingService.class, arguments);
        System.out.println("service is ready");
    }

    @RestController
    record Endpoints(Holdfast holdfast, RestClient.Builder http) {
        @PostMapping("/relay")
        void relay(@RequestBody String next) {
            http.build().post().uri(next + "/reserve").retrieve().toBodilessEntity();
        }

        @PostMapping("/reserve")
        void reserve() {
            holdfast.branch(Stock.class).reserve("tea");
        }
    }
}
