package io.holdfast.agent.value;

import static io.holdfast.agent.value.Equivalence.CONVERTED;
import static io.holdfast.agent.value.Equivalence.EXACT;
import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

class EquivalenceTest {

    record Delivery(long count, DayOfWeek day) {}

    static final class Price {
        final transient Object lock = new Object();
        final transient Logger log = Logger.getGlobal();
        transient int discount;
    }

    static final class Page extends ArrayList<String> {
        private static final long serialVersionUID = 1;

        int total;
    }

    @Test
    void storedValueKeepsWhatJsonOmits() {
        Price price = new Price();
        Page page = new Page();
        assertThat(EXACT.holds(List.of(price, page), List.of(new Price(), new Page()))).isTrue();

        price.discount = 1;
        page.total = 1;

        assertThat(EXACT.holds(price, new Price())).isFalse();
        assertThat(EXACT.holds(page, new Page())).isFalse();
        assertThat(EXACT.holds(page, List.of())).isFalse();
        assertThat(EXACT.holds(new TreeMap<>(String.CASE_INSENSITIVE_ORDER), new TreeMap<>())).isFalse();
    }

    @Test
    void storedValueKeepsItsTypeAndOrder() {
        assertThat(EXACT.holds(1L, 1)).isFalse();
        assertThat(EXACT.holds(Map.of(1, "a"), Map.of("1", "a"))).isFalse();
        assertThat(EXACT.holds(List.of(1, 2), List.of(2, 1))).isFalse();
        assertThat(EXACT.holds(new byte[]{1}, new byte[]{1})).isTrue();
        assertThat(EXACT.holds(new LinkedHashSet<>(List.of(1, 2)), new LinkedHashSet<>(List.of(2, 1)))).isFalse();
        assertThat(EXACT.holds(new HashSet<>(List.of(1, 2)), new LinkedHashSet<>(List.of(2, 1)))).isTrue();
    }

    @Test
    void wrapperOrViewKeepsItsOrder() {
        Map<Integer, String> preferences = new LinkedHashMap<>();
        preferences.put(2, "card");
        preferences.put(1, "voucher");
        Map<Integer, String> reordered = new HashMap<>(preferences);

        assertThat(EXACT.holds(Collections.unmodifiableMap(preferences), reordered)).isFalse();
        assertThat(EXACT.holds(preferences.keySet(), reordered.keySet())).isFalse();
        assertThat(EXACT.holds(Collections.unmodifiableMap(preferences), preferences)).isTrue();
        assertThat(List.of(preferences, reordered)).allMatch(copy -> EXACT.holds(Map.copyOf(preferences), copy));
    }

    @Test
    void convertedValueKeepsItsData() {
        Delivery delivery = new Delivery(2, DayOfWeek.MONDAY);

        assertThat(CONVERTED.holds(Map.of("count", new BigDecimal("2.0"), "day", "MONDAY"), delivery)).isTrue();
        assertThat(CONVERTED.holds(Map.of("count", 2.5), delivery)).isFalse();
        assertThat(CONVERTED.holds(Map.of("count", 2, "dropped", 1), delivery)).isFalse();
        assertThat(CONVERTED.holds(16_777_217, 16_777_216f)).isFalse();
    }

    @Test
    void cycleAndTypeKeyAreNoPlainData() {
        List<Object> cycle = new ArrayList<>();
        cycle.add(List.of(cycle, cycle));

        assertThat(Equivalence.isPlainData(cycle)).isFalse();
        assertThat(Equivalence.isPlainData(List.of(Map.of("@type", "Delivery")))).isFalse();
    }

    @Test
    void wrapperKeepsIgnoringCase() {
        Map<String, Integer> sorted = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        sorted.put("feecents", 30);
        Map<String, Integer> row = Collections.unmodifiableMap(sorted);

        assertThat(EXACT.holds(row, new HashMap<>(row))).isFalse();
        assertThat(CONVERTED.holds(row.keySet(), new HashSet<>(row.keySet()))).isFalse();
        assertThat(EXACT.holds(Map.of("fee", 1, "FEE", 2), new HashMap<>(Map.of("fee", 1, "FEE", 2)))).isTrue();
    }

    static final class Tariff extends TreeMap<String, Integer> {
        private static final long serialVersionUID = 1;

        int fee;
    }

    static class Charge {
        int amount;
    }

    static final class Surcharge extends Charge {
        int amount;
    }

    @Test
    void hiddenStateIsCompared() {
        Tariff tariff = new Tariff();
        tariff.fee = 7;
        Charge charge = new Surcharge();
        charge.amount = 100;
        Properties defaults = new Properties();
        defaults.setProperty("fee", "7");

        assertThat(EXACT.holds(tariff, new Tariff())).isFalse();
        assertThat(EXACT.holds(charge, new Surcharge())).isFalse();
        assertThat(EXACT.holds(new Properties(defaults), new Properties())).isFalse();
        assertThat(EXACT.holds(List.of(new Tariff(), new Surcharge(), defaults),
                List.of(new Tariff(), new Surcharge(), defaults.clone()))).isTrue();
    }

    @Test
    void objectWithoutEqualsCannotOccurTwice() {
        Charge charge = new Charge();
        Delivery delivery = new Delivery(2, DayOfWeek.MONDAY);

        assertThat(Portability.holds(List.of(charge, List.of(charge)), Object::toString)).isFalse();
        assertThat(Portability.holds(List.of(charge, new Charge(), delivery, delivery), Object::toString)).isTrue();
    }

    @Test
    void legacyDateIsNotPortable() {
        assertThat(Portability.holds(Map.of("days", List.of(new Timestamp(0))), Object::toString)).isFalse();
        assertThat(Portability.holds(List.of(LocalDate.of(2027, 1, 4)), Object::toString)).isTrue();
    }
}
