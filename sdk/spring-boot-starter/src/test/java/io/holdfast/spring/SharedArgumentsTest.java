package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.Try;
import io.holdfast.spring.TransactionalCallerTest.Shop;
import org.junit.jupiter.api.Test;

/** A call is refused if its Confirm depends on the identity of an argument, which a copy lacks. */
class SharedArgumentsTest {
    private static final Address DEPOT = new Address();

    public static class Address {
        static final Address PICKUP = new Address();
        public String label = "";
    }

    @Branch("labels")
    interface Labels {
        @Try
        void reserve(Address billing, Address shipping);

        @Confirm
        void confirm(Address billing, Address shipping);

        @Cancel
        void cancel(Address billing, Address shipping);
    }

    static class Printer implements Labels {
        @Override
        public void reserve(Address billing, Address shipping) {
            // Only the arguments matter.
        }

        @Override
        public void confirm(Address billing, Address shipping) {
            shipping.label = "printed";
        }

        @Override
        public void cancel(Address billing, Address shipping) {
            // Nothing is reserved.
        }
    }

    @Branch("parcels")
    interface Parcels {
        @Try
        void reserve(Address billing, Address shipping);

        @Confirm
        void confirm(Address billing, Address shipping);

        @Cancel
        void cancel(Address billing, Address shipping);
    }

    static class Courier implements Parcels {
        @Override
        public void reserve(Address billing, Address shipping) {
            // Only the arguments matter.
        }

        @Override
        public void confirm(Address billing, Address shipping) {
            assertThat(shipping).isNotEqualTo(DEPOT);
        }

        @Override
        public void cancel(Address billing, Address shipping) {
            // Nothing is reserved.
        }
    }

    @Test
    void repeatedObjectsConstantsAndValuesOfAnotherConfirmAreRefused() {
        Banks.with(Shop.class, Printer.class, Courier.class)
                .withPropertyValues("holdfast.branches.labels.fence=local", "holdfast.branches.parcels.fence=local")
                .run(context -> {
                    Shop shop = context.getBean(Shop.class);
                    Labels labels = context.getBean(Labels.class);
                    Parcels parcels = context.getBean(Parcels.class);
                    Address home = new Address();

                    assertThatThrownBy(() -> shop.order(() -> labels.reserve(home, home)))
                            .hasStackTraceContaining("one of its two copies");
                    assertThatThrownBy(() -> shop.order(() -> labels.reserve(home, Address.PICKUP)))
                            .hasStackTraceContaining("Address.PICKUP");
                    assertThatThrownBy(() -> shop.order(() -> parcels.reserve(home, DEPOT)))
                            .hasStackTraceContaining("DEPOT");
                    assertThatThrownBy(() -> shop.order(() -> {
                        labels.reserve(new Address(), home);
                        parcels.reserve(new Address(), home);
                    })).hasStackTraceContaining("share one Address");
                    assertThatThrownBy(() -> shop.order(() -> {
                        labels.reserve(new Address(), home);
                        labels.reserve(new Address(), home);
                    })).hasStackTraceContaining("share one Address");
                    assertThatThrownBy(() -> shop.order(() -> parcels.reserve(home, home)))
                            .hasStackTraceContaining("Implement equals");
                    shop.order(() -> {
                        parcels.reserve(new Address(), home);
                        labels.reserve(new Address(), home);
                    });
                });
    }
}
