package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.Try;
import io.holdfast.spring.TransactionalCallerTest.Shop;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** A Confirm gets a copy, so its caller cannot complete the original later. */
class CallerPayloadsTest {

    public static class Parcel {
        public String note = "";
        public List<String> items = new ArrayList<>();
    }

    @Branch("parcels")
    interface Parcels {
        @Try
        Parcel pack(int number);

        @Confirm
        void ship(Parcel parcel);

        @Cancel
        void unpack(int number);
    }

    static class Reading implements Parcels {
        @Override
        public Parcel pack(int number) {
            return new Parcel();
        }

        @Override
        public void ship(Parcel parcel) {
            // The check does not depend on what this reads.
        }

        @Override
        public void unpack(int number) {
            // Nothing is reserved.
        }
    }

    @Test
    void aLaterChangeIsRefused() {
        Banks.on(Banks.database(), Shop.class, Reading.class).run(context -> {
            Function<Consumer<Parcel>, Throwable> afterTry = change -> catchThrowable(() -> context.getBean(Shop.class)
                    .order(() -> change.accept(context.getBean(Parcels.class).pack(1))));
            assertThat(afterTry.apply(parcel -> parcel.items.add("tea")))
                    .hasMessageContaining("Parcel.items was modified");
            assertThat(afterTry.apply(parcel -> parcel.note = "gift")).hasMessageContaining("Parcel.note was assigned");
            assertThat(afterTry.apply(parcel -> parcel.items = new ArrayList<>())).isNull();
        });
    }
}
