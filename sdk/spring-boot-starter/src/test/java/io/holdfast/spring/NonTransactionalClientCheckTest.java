package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import feign.RequestLine;
import io.holdfast.redis.RedisFence;
import io.holdfast.spring.Banks.Bank;
import io.holdfast.spring.internal.check.NonTransactionalClientCheck;
import java.net.http.HttpClient;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestOperations;
import org.springframework.web.client.support.RestClientAdapter;
import org.springframework.web.service.annotation.PostExchange;
import org.springframework.web.service.invoker.HttpServiceProxyFactory;

/** A participant that can change another system has to name its fence. No request is sent in these tests. */
class NonTransactionalClientCheckTest {

    interface Cards {
        @PostExchange("/hold")
        void hold();
    }

    interface FeignCards {
        @RequestLine("POST /hold")
        void hold();
    }

    record WithExchange(Cards cards) {}

    record WithFeign(FeignCards cards) {}

    record WithInterface(RestOperations rest) {}

    record WithProvider(ObjectProvider<HttpClient> client) {}

    record WithList(Map<String, List<Cards>> cards) {}

    @Test
    void fieldsAreRecognizedByKind() {
        for (Class<?> type : List.of(WithExchange.class, WithFeign.class, WithInterface.class, WithProvider.class,
                WithList.class)) {
            assertThatThrownBy(() -> NonTransactionalClientCheck.verifyFields("money", "local", type))
                    .hasMessageContaining(type.getSimpleName()).hasMessageContaining("money.fence=intent");
        }
    }

    static class Gateway {
        private final Cards cards = HttpServiceProxyFactory.builderFor(RestClientAdapter.create(RestClient.create()))
                .build().createClient(Cards.class);

        void charge() {
            Runnable request = () -> cards.hold();
            request.run();
        }

        int fee() {
            return 0;
        }
    }

    record Billing(ObjectProvider<Gateway> gateway) {
        void bill() {
            gateway.getObject().charge();
        }
    }

    static class Charges extends Bank {
        private final Billing billing;

        Charges(DataSource db, Billing billing) {
            super(db);
            this.billing = billing;
        }

        @Override
        public void hold(int amount) {
            billing.bill();
        }
    }

    static class OnlyCalculates extends Bank {
        private final Gateway gateway;

        OnlyCalculates(DataSource db, Gateway gateway) {
            super(db);
            this.gateway = gateway;
        }

        @Override
        public void hold(int amount) {
            super.hold(amount + gateway.fee());
        }
    }

    @Test
    void clientsOfOtherBeansCountIfAnOperationReachesThem() {
        ApplicationContextRunner charges = Banks.with(Gateway.class, Billing.class, Charges.class);
        charges.run(context -> assertThat(context).getFailure().hasMessageContaining("Billing.bill -> ")
                .hasMessageContaining("Gateway.charge uses a remote client (Cards)"));
        charges.withPropertyValues("holdfast.branches.money.fence=intent")
                .run(context -> assertThat(context).hasNotFailed());
        Banks.with(Gateway.class, OnlyCalculates.class).run(context -> assertThat(context).hasNotFailed());
    }

    static class HoldsInRedis extends Bank {
        @Nullable
        RedisFence amounts;

        HoldsInRedis(DataSource db) {
            super(db);
        }
    }

    @Test
    void amountsInRedisAreAdvisedToUseTheirOwnFence() {
        Banks.with(HoldsInRedis.class).run(context -> assertThat(context).getFailure()
                .hasStackTraceContaining("holdfast.branches.money.fence=redis"));
    }
}
