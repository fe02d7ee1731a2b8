package io.holdfast.spring;

import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.post;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.status;

import io.holdfast.spring.internal.web.SwallowedFailures;
import java.io.EOFException;
import java.io.UncheckedIOException;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

class SwallowedFailuresTest {

    @RestController
    static class Orders {
        @PostMapping("/database")
        void losesItsDatabase() {
            throw new IllegalStateException(new SQLException("An I/O error occurred", new EOFException()));
        }

        @PostMapping("/client")
        void losesItsClient() {
            throw new UncheckedIOException(new EOFException());
        }
    }

    @Test
    void aLostDatabaseIsNoDisconnectedClient() throws Exception {
        MockMvc web = MockMvcBuilders.standaloneSetup(new Orders()).addFilter(new SwallowedFailures()).build();

        web.perform(post("/database")).andExpect(status().isInternalServerError());
        web.perform(post("/client")).andExpect(status().isOk());
    }
}
