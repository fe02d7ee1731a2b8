package io.holdfast.client.internal.payload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Compensate;
import io.holdfast.client.internal.plan.Capture;
import io.holdfast.client.internal.plan.Selection;
import io.holdfast.client.internal.plan.StandIn;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZonedDateTime;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Comparator;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Properties;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A payload arrives as it was at the call, or is refused by the name of a field. */
class PayloadSnapshotTest {

    record Ignored(int amount, @JsonIgnore int margin) {}

    record ReadOnly(int amount, @JsonProperty(access = JsonProperty.Access.READ_ONLY) int fee) {}

    record Basket(List<Ignored> lines) {}

    record Untyped(Map<String, Object> values) {}

    record Supported(BigDecimal price, BigDecimal round, Set<Ignored> set, Map<String, List<Long>> map,
            Optional<String> note, Instant at, ZonedDateTime utc, Duration time, double ratio) {}

    @Test
    void theValueOfAnEntryIsComparedByItsType() {
        assertThat(PayloadComparison.isExact(Map.entry("price", new BigDecimal("0.1")), Map.entry("price", 0.1)))
                .isFalse();
    }

    static class Payment {
        public int amount = 1;
    }

    static final class CardPayment extends Payment {
        public int fee = 2;
    }

    record Order(Payment payment) {}

    static final class WithoutSetter {
        private int cents;

        public int getAmount() {
            return cents;
        }
    }

    static final class WithoutCreator {
        public final int amount;

        WithoutCreator(int euros, int cents) {
            amount = euros * 100 + cents;
        }
    }

    @Branch("mail")
    interface Mail {
        @Action
        void send(List<String> lines);

        @Compensate
        void retract(List<String> lines);
    }

    private static void assertRefused(Object value, Class<?> declared, String message) {
        assertThatIllegalArgumentException().isThrownBy(() -> Payloads.snapshot(value, declared))
                .withMessageContaining(message);
    }

    static final class Patch {
        public @Nullable Optional<String> note;
    }

    record Noted(@Nullable Optional<String> note) {}

    record Auction(@Nullable SortedMap<String, Integer> scores, @Nullable Queue<Integer> bids,
            @Nullable Map<String, Integer> listed) {}

    static final class Filter {
        @JsonIgnore
        public @Nullable List<Integer> ids;
        private @Nullable List<String> tags;

        public List<String> getTags() {
            if (tags == null) {
                tags = new ArrayList<>();
            }
            return tags;
        }

        public void setTags(List<String> tags) {
            this.tags = tags.isEmpty() ? null : tags;
        }
    }

    @Test
    void anEmptyCollectionIsRefusedIfItWouldArriveAsNull() {
        Filter filter = new Filter();
        assertThat(Payloads.snapshot(filter, Filter.class).value()).isInstanceOfSatisfying(Filter.class,
                copy -> assertThat(copy.getTags()).isEmpty());

        filter.ids = List.of();
        assertRefused(filter, Filter.class, "Filter.ids is empty, but would arrive as null");
    }

    static class Counted {
        transient int pieces;
    }

    static final class Parcel extends Counted {
        public int getPieces() {
            return pieces;
        }
    }

    @Test
    void aTransientFieldIsComparedIfASubclassSendsIt() {
        Parcel parcel = new Parcel();
        parcel.pieces = 4;
        assertRefused(parcel, Parcel.class, "pieces");
    }

    record Keyed(Map<Long, Integer> byId, SortedMap<Integer, Long> byRank, Map<Short, String> byShelf,
            Map<UUID, String> byToken, Map<LocalDate, Integer> byDay) {}

    @Test
    void mapKeysKeepTheirTypeAndOrder() {
        Keyed keyed = new Keyed(Map.of(1L, 2, Long.MAX_VALUE, 3), new TreeMap<>(Map.of(10, 1L, 9, 2L, -1, 3L)),
                Map.of((short) 7, "top"), Map.of(new UUID(1, 2), "gift"), Map.of(LocalDate.of(2026, 2, 28), 1));

        Keyed copy = (Keyed) Objects
                .requireNonNull(
                        Payloads.read(Payloads.snapshot(keyed, Keyed.class).json(), Payloads.type(Keyed.class)));

        assertThat(copy).isEqualTo(keyed);
        assertThat(copy.byRank().keySet()).containsExactly(-1, 9, 10);
    }

    @Test
    void aNullOptionalArrivesAsNullOrIsRefused() {
        for (Optional<String> note : Arrays.<Optional<String>>asList(null, Optional.empty(), Optional.of("gift"))) {
            Patch patch = new Patch();
            patch.note = note;
            Patch copy = (Patch) Payloads.read(Payloads.snapshot(patch, Patch.class).json(),
                    Payloads.type(Patch.class));
            assertThat((Object) Objects.requireNonNull(copy).note).isEqualTo(note);
        }
        assertRefused(new Noted(null), Noted.class, "Noted.note is null");
    }

    @Test
    void aComparatorIsRefusedIfTheCopyWouldOrderWithoutIt() {
        SortedMap<String, Integer> reversed = new TreeMap<>(Comparator.reverseOrder());
        reversed.put("a", 1);
        assertRefused(new Auction(reversed, null, null), Auction.class, "Auction.scores has a comparator");
        assertRefused(new Auction(null, new PriorityQueue<>(List.of(1, 3, 2)), null), Auction.class,
                "Auction.bids has a comparator");

        Auction plain = new Auction(new TreeMap<>(Map.of("a", 1)), new LinkedList<>(List.of(3, 1)), reversed);
        assertThat(Payloads.snapshot(plain, Auction.class).value()).isEqualTo(plain);
    }

    /** As Kotlin compiles {@code private var total by Delegates.observable(0)}. */
    static final class Cart {
        private final int[] total$delegate = {0};
        public int lines;

        @SuppressWarnings("UnusedMethod")
        private int getTotal() {
            return total$delegate[0];
        }
    }

    @Test
    void aDelegatedPropertyIsComparedToo() {
        Cart cart = new Cart();
        cart.total$delegate[0] = 10;
        assertRefused(cart, Cart.class, "Cart.total is lost");
    }

    static final class Lines extends ArrayList<Integer> {
        public int discount;
    }

    @Test
    void aFieldOfASubclassOfAListIsNotDropped() {
        Lines lines = new Lines();
        lines.add(100);
        assertThat(Payloads.snapshot(lines, Lines.class).value()).isEqualTo(List.of(100));
        lines.discount = 30;
        assertRefused(lines, Lines.class, "Lines.discount");
    }

    static final class Delegating extends AbstractList<Integer> {
        public int discount = 0;
        private final List<Integer> items = new ArrayList<>();

        @Override
        public void add(int index, Integer item) {
            items.add(index, item);
        }

        @Override
        public Integer get(int index) {
            return items.get(index);
        }

        @Override
        public int size() {
            return items.size();
        }
    }

    @Test
    void neitherIsOneOfAListThatDelegates() {
        Delegating lines = new Delegating();
        lines.add(100);
        assertThat(Payloads.snapshot(lines, Delegating.class).value()).isEqualTo(List.of(100));
        lines.discount = 30;
        assertRefused(lines, Delegating.class, "Delegating.discount");
    }

    /** Has no equals. */
    public static final class Seat {
        public int number;
    }

    record Hall(Set<Seat> seats) {}

    @Test
    @Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aLargeSetOfObjectsWithoutEqualsIsNotComparedInPairs() {
        Hall hall = new Hall(new HashSet<>());
        for (int number = 0; number < 50_000; number++) {
            Seat seat = new Seat();
            seat.number = number;
            hall.seats().add(seat);
        }

        assertThat(Payloads.snapshot(hall, Hall.class).value()).isInstanceOfSatisfying(Hall.class,
                copy -> assertThat(copy.seats()).hasSize(50_000));
    }

    record Wallets(Set<String> names) {}

    record Ranked(SortedSet<String> names) {}

    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    record Refund(List<Long> lines) {}

    @SuppressWarnings("NonApiType") // as existing classes declare them
    record Sites(HashMap<String, Integer> stock, HashSet<String> names) {}

    @Test
    void aDeclaredHashMapOrHashSetKeepsItsOrder() {
        Sites sites = new Sites(new LinkedHashMap<>(), new LinkedHashSet<>(List.of("z", "a", "m")));
        sites.names().forEach(name -> sites.stock().put(name, 1));
        assertThat(Payloads.snapshot(sites, Sites.class).value()).hasToString(sites.toString());
    }

    @Test
    void theZoneOfACalendarAndTheDefaultsOfPropertiesAreNotDropped() {
        assertRefused(Calendar.getInstance(TimeZone.getTimeZone("Asia/Tokyo")), Calendar.class, "is lost or changed");
        Properties defaults = new Properties();
        defaults.setProperty("currency", "EUR");
        assertRefused(new Properties(defaults), Properties.class, "has defaults");
    }

    @Test
    void aSetKeepsItsOrder() {
        Wallets wallets = new Wallets(new LinkedHashSet<>(List.of("z", "a", "m")));
        assertThat(Payloads.snapshot(wallets, Wallets.class).value()).hasToString(wallets.toString());
        SortedSet<String> reversed = new TreeSet<>(Comparator.<String>reverseOrder());
        reversed.addAll(wallets.names());
        assertRefused(new Ranked(reversed), Ranked.class, "Ranked.names has a comparator");
    }

    @Test
    void anEmptyListDoesNotArriveAsNull() {
        assertThat(Payloads.snapshot(new Refund(List.of()), Refund.class).value()).isEqualTo(new Refund(List.of()));
    }

    @Test
    void aFieldThatIsLostIsNamed() {
        assertRefused(new Ignored(30, 2), Ignored.class, "Ignored.margin");
        assertRefused(new ReadOnly(30, 5), ReadOnly.class, "ReadOnly.fee");
        assertRefused(new Basket(List.of(new Ignored(1, 0), new Ignored(1, 2))), Basket.class,
                "Basket.lines[1].margin");
        WithoutSetter hidden = new WithoutSetter();
        hidden.cents = 5;
        assertRefused(hidden, WithoutSetter.class, "WithoutSetter.cents");
        assertRefused(new WithoutCreator(1, 2), WithoutCreator.class, "amount");
    }

    @Test
    void aValueThatChangesItsTypeIsRefused() {
        assertRefused(new CardPayment(), Payment.class, "CardPayment");
        assertRefused(new Order(new CardPayment()), Order.class, "Order.payment");
        assertRefused(new Untyped(Map.of("price", new BigDecimal("4.50"))), Untyped.class, "values[price]");
        assertRefused(new Untyped(Map.of("cents", 450L)), Untyped.class, "values[cents]");
    }

    @Test
    void supportedValuesSurviveInTheStoredFormat() {
        Supported value = new Supported(new BigDecimal("4.50"), new BigDecimal("1E+3"),
                Set.of(new Ignored(1, 0), new Ignored(2, 0)), Map.of("a", List.of(1L)), Optional.empty(),
                Instant.parse("2026-12-24T00:30:00.123456789Z"), ZonedDateTime.parse("2026-12-24T00:30:00Z"),
                Duration.ofNanos(5), Double.NaN);

        Payloads.Snapshot snapshot = Payloads.snapshot(value, Supported.class);

        assertThat(snapshot.value()).isEqualTo(value);
        assertThat(snapshot.json()).isEqualTo(Payloads.write(value));
    }

    record Stamped(Timestamp exact, Date declaredAsDate, Timestamp inMillis) {}

    @Test
    void aTimestampKeepsItsMicroseconds() {
        Timestamp exact = Timestamp.from(Instant.parse("2026-12-24T00:30:57.585868Z"));
        Stamped value = new Stamped(exact, exact, Timestamp.from(Instant.parse("2026-12-24T00:30:57.585Z")));

        byte[] json = Payloads.snapshot(value, Stamped.class).json();

        assertThat(Payloads.read(json, Payloads.type(Stamped.class))).isEqualTo(value);
        assertThat(json).asString(StandardCharsets.UTF_8).contains("\"inMillis\":\"2026-12-24T00:30:57.585Z\"");
    }

    @Test
    void aNewFieldWithoutAValueIsNoOtherContent() {
        assertThat(Payloads.canonical("[{\"id\":1,\"note\":null},null]".getBytes(StandardCharsets.UTF_8)))
                .asString(StandardCharsets.UTF_8).isEqualTo("[{\"id\":1},null]");
    }

    @Test
    void aPlanKeepsTheValueOfTheCall() {
        List<String> lines = new ArrayList<>(List.of("pay ann"));
        Capture.Call call = Capture.of(() -> StandIn.of(Mail.class).send(lines), contract -> Selection.NONE);
        lines.clear();

        assertThat(call.input()).isEqualTo(List.of("pay ann"));
        assertThat(call.payload().json()).asString(StandardCharsets.UTF_8).isEqualTo("[\"pay ann\"]");
    }

    @Test
    void theCanonicalFormIgnoresTheOrderOfKeys() {
        assertThat(Payloads.canonical("{\"b\":1.50,\"a\":{\"d\":1,\"c\":2}}".getBytes(StandardCharsets.UTF_8)))
                .asString(StandardCharsets.UTF_8).isEqualTo("{\"a\":{\"c\":2,\"d\":1},\"b\":1.50}");
    }

    record Prices(Map<String, Integer> byName, Set<String> codes) {}

    @Test
    void aMapOrSetThatIgnoresCaseIsRefused() {
        Map<String, Integer> row = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        row.put("couponoff", 30);
        Set<String> codes = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        codes.add("SAVE");

        assertThatThrownBy(() -> Payloads.snapshot(new Prices(row, Set.of()), Prices.class))
                .hasMessageContaining("Prices.byName has case-insensitive keys");
        assertThatThrownBy(() -> Payloads.snapshot(new Prices(Map.of(), codes), Prices.class))
                .hasMessageContaining("Prices.codes has case-insensitive keys");
        Prices bothCases = new Prices(Map.of("a", 1, "A", 2), Set.of("b", "B"));
        assertThat(Payloads.snapshot(bothCases, Prices.class).value()).isEqualTo(bothCases);
    }

    static final class WithTransientFields {
        public int amount = 2;
        private final transient List<Integer> items = new ArrayList<>();
        private transient int doubled;

        public List<Integer> getItems() {
            return List.copyOf(items);
        }

        public int getDoubled() {
            doubled = doubled == 0 ? 2 * amount : doubled;
            return doubled;
        }
    }

    @Test
    void aTransientFieldWithAGetterHasToArriveOrBeDerived() {
        WithTransientFields order = new WithTransientFields();
        assertThat(Payloads.snapshot(order, WithTransientFields.class).value()).hasFieldOrPropertyWithValue("doubled",
                4);
        order.items.add(3);
        assertThatThrownBy(() -> Payloads.snapshot(order, WithTransientFields.class))
                .hasMessageContaining(".items is lost");
    }

    public static class Sale {

        private @Nullable List<String> sites;

        public @Nullable List<String> getSites() {
            return sites;
        }

        public void setSites(@Nullable List<String> given) {
            sites = given == null ? List.of() : given;
        }
    }

    @Test
    void aNullListThatWouldArriveEmptyIsRefused() {
        assertRefused(new Sale(), Sale.class, "Sale.sites is null, but would arrive empty");
    }

    public static class Discounted {
        public int cents = 1;
        public transient int discount;
        @JsonIgnore
        transient int fee;

        public void setFee(int amount) {
            fee = amount;
        }
    }

    @Test
    void aPublicTransientValueAndTheHiddenTimeOfADayAreRefused() {
        Discounted order = new Discounted();
        assertThat(Payloads.snapshot(order, Discounted.class).value()).hasFieldOrPropertyWithValue("cents", 1);
        order.setFee(1);
        assertRefused(order, Discounted.class, "Discounted.fee");
        order.discount = 30;
        assertRefused(order, Discounted.class, "Discounted.discount");
        assertRefused(new java.sql.Date(1234), java.util.Date.class, "time of day");
    }

    record Shifts(Map<DayOfWeek, Integer> hours) {}

    @Test
    void aMapWithEnumKeysKeepsItsOrder() {
        Map<DayOfWeek, Integer> hours = new LinkedHashMap<>();
        hours.put(DayOfWeek.FRIDAY, 4);
        hours.put(DayOfWeek.MONDAY, 8);

        assertThat(Payloads.snapshot(new Shifts(hours), Shifts.class).value()).asString()
                .contains("{FRIDAY=4, MONDAY=8}");
    }
}
