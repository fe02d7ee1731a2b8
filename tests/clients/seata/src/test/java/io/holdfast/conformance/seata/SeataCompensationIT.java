package io.holdfast.conformance.seata;

import static io.holdfast.conformance.seata.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Branches with {@code @CompensationBusinessAction}. */
@Tag("nightly")
@ParameterizedClass
@MethodSource(Dialect.SELECTED)
class SeataCompensationIT {

    private final Deployment deployment;
    private final Application shop;
    private final Order trip;

    SeataCompensationIT(Dialect dialect) throws Exception {
        assumeTrue(ClientVersion.SELECTED.isAtLeast("2.6"), "older clients lack the annotation");
        deployment = Deployment.on(dialect);
        shop = deployment.shop();
        trip = deployment.orders.newOrder();
    }

    @Test
    void commitCompensatesNothing() throws Exception {
        assertThat(shop.commit(shop.begin(trip.booking("flight"), trip.booking("hotel")))).isEqualTo("Committed");

        assertThat(trip.effects()).containsExactly("book flight", "book hotel");
    }

    @Test
    void rollbackCompensatesNewestFirstDespiteAFailure() throws Exception {
        trip.fail("release hotel", 1);

        assertThatThrownBy(() -> shop.transactional(trip.booking("flight"), trip.booking("hotel"), Step.THROW))
                .hasMessageContaining("business logic");

        eventually(() -> assertThat(trip.effects()).containsExactly("book flight", "book hotel", "release hotel",
                "release flight"));
    }

    @Test
    void timeoutCompensates() throws Exception {
        String xid = shop.join(shop.begin(5_000), trip.booking("flight"));

        eventually(() -> assertThat(shop.status(xid)).isEqualTo("TimeoutRollbacked"));
        assertThat(trip.effects()).containsExactly("book flight", "release flight");
    }
}
