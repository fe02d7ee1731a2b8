package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.Try;
import io.holdfast.client.Holdfast;
import io.holdfast.spring.TransactionalCallerTest.Shop;
import java.sql.Timestamp;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A caller shares its objects with a local Try, but not with its Confirm. */
class CallerPayloadsTest {

    public static class Line {
        public int pieces;
        public @Nullable Date due;
        transient int discount;
        private transient int cachedTotal;
        private transient int fee;

        int total() {
            cachedTotal = cachedTotal == 0 ? 100 * pieces : cachedTotal;
            return cachedTotal;
        }

        public int getFee() {
            return fee;
        }

        public void setFee(int cents) {
            fee = cents;
        }
    }

    public record Voucher(String code, int cents) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Voucher voucher && voucher.code.equals(code);
        }

        @Override
        public int hashCode() {
            return code.hashCode();
        }
    }

    public record Cart(Collection<Line> lines, List<Voucher> vouchers) {
        Cart(Collection<Line> lines) {
            this(lines, List.of());
        }
    }

    @Branch("picking")
    interface Picking {
        @Try
        List<Line> reserve(Cart cart);

        @Confirm
        void ship(List<Line> reserved);

        @Cancel
        void release(Cart cart);
    }

    static class Picker implements Picking {
        @Override
        public List<Line> reserve(Cart cart) {
            return cart.lines().stream().filter(line -> line.pieces > 0).toList();
        }

        @Override
        public void ship(List<Line> reserved) {
            // The tests look at the Try only.
        }

        @Override
        public void release(Cart cart) {
            // A rollback reverts the Try.
        }
    }

    @Branch("sorting")
    interface Sorting {
        @Try
        void reserve(List<Integer> ids);

        @Confirm
        void ship(List<Integer> ids);

        @Cancel
        void release(List<Integer> ids);
    }

    static class Sorter implements Sorting {
        @Override
        public void reserve(List<Integer> ids) {
            Collections.sort(ids);
        }

        @Override
        public void ship(List<Integer> ids) {
            // The tests look at the Try only.
        }

        @Override
        public void release(List<Integer> ids) {
            // A rollback reverts the Try.
        }
    }

    @Test
    void anElementWithoutEqualsIsNotRepeated() {
        Banks.with(Shop.class, Picker.class).withPropertyValues("holdfast.branches.picking.fence=local")
                .run(context -> {
                    Shop shop = context.getBean(Shop.class);
                    Picking picking = context.getBean(Picking.class);
                    Line line = new Line();

                    shop.order(() -> assertThat(picking.reserve(new Cart(List.of(line)))).isEmpty());
                    assertThatThrownBy(() -> shop.order(() -> picking.reserve(new Cart(List.of(line, line)))))
                            .hasStackTraceContaining("a Line occurs twice");
                    assertThatThrownBy(() -> shop.order(() -> picking.reserve(new Cart(Set.of(line)))))
                            .hasMessageContaining("cart.lines is a Set");
                    Set<Line> sorted = new TreeSet<>(Comparator.comparingInt((Line one) -> one.pieces));
                    sorted.add(line);
                    assertThatThrownBy(() -> shop.order(() -> picking.reserve(new Cart(sorted))))
                            .hasStackTraceContaining("may not find the same keys");
                    assertThatThrownBy(() -> shop
                            .order(() -> picking.reserve(new Cart(Collections.unmodifiableCollection(sorted)))))
                            .hasStackTraceContaining("Cart.lines has a sorted set");
                });
    }

    @Test
    void aTryCannotSortItsArgument() {
        Banks.with(Shop.class, Sorter.class).withPropertyValues("holdfast.branches.sorting.fence=local")
                .run(context -> assertThatThrownBy(() -> context.getBean(Shop.class)
                        .order(() -> context.getBean(Sorting.class).reserve(new ArrayList<>(List.of(2, 1)))))
                        .hasStackTraceContaining("reserve modified"));
    }

    @Test
    void aTryGetsTheObjectsOfItsCaller() {
        Banks.with(Shop.class, Picker.class).withPropertyValues("holdfast.branches.picking.fence=local")
                .run(context -> {
                    Line line = new Line();
                    line.pieces = 1;
                    line.due = Timestamp.valueOf("2026-01-02 03:04:05");

                    context.getBean(Shop.class)
                            .order(() -> assertThat(context.getBean(Picking.class).reserve(new Cart(List.of(line))))
                                    .singleElement().isSameAs(line));
                });
    }

    @Test
    void anElementIsNeitherRemovedNorReplacedWithAnEqualOne() {
        Banks.with(Shop.class, Picker.class).withPropertyValues("holdfast.branches.picking.fence=local")
                .run(context -> {
                    Cart cart = new Cart(List.of(), new ArrayList<>(List.of(new Voucher("spring", 5))));

                    assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
                        context.getBean(Picking.class).reserve(cart);
                        cart.vouchers().set(0, new Voucher("spring", 50));
                    })).hasStackTraceContaining("Cart.vouchers was modified");
                    assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
                        context.getBean(Picking.class).reserve(cart);
                        cart.vouchers().remove(0);
                    })).hasStackTraceContaining("Cart.vouchers was modified");
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aValueThatConfirmWouldLackIsRefused(boolean isTransactional) {
        Banks.with(Shop.class, Picker.class).withPropertyValues("holdfast.branches.picking.fence=local")
                .run(context -> {
                    Shop shop = context.getBean(Shop.class);
                    Map<String, Consumer<Line>> changes = Map.of("Line.pieces", line -> line.pieces++, "Line.fee",
                            line -> line.setFee(3),
                            "Line.discount", line -> line.discount = 3, "no refusal",
                            line -> assertThat(line.total()).isEqualTo(200));

                    changes.forEach((expected, change) -> {
                        TransactionalCallerTest.Code body = () -> {
                            Line line = new Line();
                            line.pieces = 2;
                            context.getBean(Picking.class).reserve(new Cart(List.of(line)));
                            change.accept(line);
                        };
                        Throwable refusal = catchThrowable(
                                isTransactional ? () -> shop.order(body) : () -> shop.global(body));
                        assertThat(Objects.toString(refusal, "no refusal")).contains(expected);
                    });
                });
    }

    @Test
    void aPlanRefusesWhatItsCopyWouldLack() {
        Banks.with(Picker.class).withPropertyValues("holdfast.branches.picking.fence=local").run(context -> {
            Line line = new Line();
            ThrowingCallable plan = () -> context.getBean(Holdfast.class).tcc()
                    .and(context.getBean(Picking.class)::reserve, new Cart(List.of(line))).run().get();

            line.due = java.sql.Date.valueOf("2026-01-02");
            assertThatThrownBy(plan).hasMessageContaining("Line.due");
            line.discount = 3;
            assertThatThrownBy(plan).hasMessageContaining("Line.discount");
        });
    }
}
