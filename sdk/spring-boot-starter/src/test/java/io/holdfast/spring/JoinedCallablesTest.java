package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.TransactionContext;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.spring.internal.web.JoinedRequests;
import java.util.concurrent.Callable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.test.web.servlet.MockMvc;
import org.springframework.test.web.servlet.request.MockHttpServletRequestBuilder;
import org.springframework.test.web.servlet.request.MockMvcRequestBuilders;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.context.request.async.WebAsyncTask;

/** The tasks of Spring MVC join the transaction of their request, although their executor is no bean. */
class JoinedCallablesTest {
    @RestController
    static class Handlers {
        @PostMapping("/callable")
        Callable<String> callable() {
            return () -> TransactionContext.current().gid();
        }

        @PostMapping("/task")
        WebAsyncTask<String> task() {
            return new WebAsyncTask<>(60_000L, new SimpleAsyncTaskExecutor(), callable());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/callable", "/task"})
    void aTaskRunsInTheTransaction(String path) {
        Banks.with(Banks.Bank.class).run(context -> {
            ClientRuntime client = context.getBean(ClientRuntime.class);
            MockMvc web = MockMvcBuilders.standaloneSetup(new Handlers())
                    .addFilter(new JoinedRequests(() -> client, context.getBeanFactory())).build();

            client.tcc().call(() -> {
                MockHttpServletRequestBuilder request = MockMvcRequestBuilders.post(path);
                TransactionContext.current().headers().forEach((name, value) -> request.header(name, value));
                assertThat(web.perform(request).andReturn().getAsyncResult(60_000))
                        .isEqualTo(TransactionContext.current().gid());
                return true;
            }).get();
        });
    }
}
