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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.BeanUtils;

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
            new Parcel().items = parcel.items;
        }

        @Override
        public void unpack(int number) {
            // Nothing is reserved.
        }
    }

    static class Reflecting extends Reading {
        @Override
        public void ship(Parcel parcel) {
            BeanUtils.copyProperties(parcel, new Parcel());
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Reading.class, Reflecting.class})
    void aChangeThatTheConfirmMayReadIsRefused(Class<?> participant) {
        Banks.on(Banks.database(), Shop.class, participant).run(context -> {
            Function<Consumer<Parcel>, Throwable> afterTry = change -> catchThrowable(() -> context.getBean(Shop.class)
                    .order(() -> change.accept(context.getBean(Parcels.class).pack(1))));
            assertThat(afterTry.apply(parcel -> parcel.items.add("tea")))
                    .hasMessageContaining("Parcel.items was modified");
            assertThat(String.valueOf(afterTry.apply(parcel -> parcel.note = "gift")))
                    .contains(participant == Reading.class ? "null" : "Parcel.note was assigned");
        });
    }
}
