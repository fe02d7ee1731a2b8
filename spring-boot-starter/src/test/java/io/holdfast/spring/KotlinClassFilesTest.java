package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Compensate;
import io.holdfast.api.GlobalTransaction;
import io.holdfast.api.Operation;
import io.holdfast.client.Client;
import io.holdfast.client.link.BranchRequest;
import io.holdfast.client.link.Participant;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import kotlin.jvm.internal.DefaultConstructorMarker;
import kotlinx.coroutines.Dispatchers;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;

/** Classes that are written as Kotlin's compiler writes them. */
class KotlinClassFilesTest {

    /** {@code data class Plan(val user: String, val months: Int = 1)} */
    record Plan(String user, int months) {
        Plan(String user, int months, int missing, DefaultConstructorMarker marker) {
            this(user, (missing & 2) == 0 ? months : 1);
        }
    }

    @Branch("plans")
    interface Plans {
        @Action
        void buy(Plan plan);

        @Compensate
        void refund(Plan plan);
    }

    static class Shop implements Plans {
        final List<Plan> bought = new CopyOnWriteArrayList<>();

        @Override
        public void buy(Plan plan) {
            bought.add(plan);
        }

        @Override
        public void refund(Plan plan) {
            bought.remove(plan);
        }
    }

    static class Orders {
        @GlobalTransaction
        Object leaves() {
            return Dispatchers.getIO();
        }

        @GlobalTransaction
        Object carries() {
            return Dispatchers.getIO().plus(TransactionElement.current());
        }
    }

    @Test
    void aFieldThatAStoredPayloadLacksGetsItsDefault() {
        Shop shop = new Shop();
        Applications.with(HoldfastAutoConfiguration.class).withPropertyValues("holdfast.server=test")
                .withBean(DataSource.class, Databases::fresh).withBean(Shop.class, () -> shop).run(context -> {
                    Participant plans = Objects.requireNonNull(context.getBean(Client.class).participant("plans"));
                    for (String json : List.of("{\"user\":\"ann\"}", "{\"user\":\"bob\",\"months\":0}")) {
                        plans.call(new BranchRequest("g" + json.length(), "plans.1", Operation.ACTION, "branch:plans",
                                json.getBytes(StandardCharsets.UTF_8), Duration.ofSeconds(30)));
                    }
                    assertThat(shop.bought).containsExactly(new Plan("ann", 1), new Plan("bob", 0));
                });
    }

    @Test
    void aDispatcherWithoutTheElementIsReported() {
        assertThat(new DispatcherCheck(new DefaultListableBeanFactory()).paths(new Orders())).singleElement().asString()
                .endsWith("Orders.leaves");
    }
}
