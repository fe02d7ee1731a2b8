package io.holdfast.client.internal.payload;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class PayloadsTest {

    private enum Size {
        SMALL, LARGE
    }

    private record Line(String item, int pieces, BigDecimal price, Size size) {}

    private record Order(List<Line> lines, Map<String, String> notes, LocalDate day, OffsetDateTime at,
            ZonedDateTime delivery) {}

    private record EarlierLine(String item) {}

    @Test
    void whatIsReadIsWhatWasWritten() {
        Order order = new Order(List.of(new Line("tea", 2, new BigDecimal("4.50"), Size.LARGE)), Map.of("gift", "yes"),
                LocalDate.of(2026, 12, 24), OffsetDateTime.parse("2026-12-24T00:30:00+01:00"),
                ZonedDateTime.parse("2026-12-24T00:30:00+01:00[Europe/Berlin]"));

        assertThat(Payloads.read(Payloads.write(order), Payloads.type(Order.class))).isEqualTo(order);
    }

    @Test
    void payloadsOutliveABuild() {
        Line line = new Line("tea", 2, BigDecimal.TEN, Size.SMALL);

        assertThat(Payloads.read(Payloads.write(line), Payloads.type(EarlierLine.class)))
                .isEqualTo(new EarlierLine("tea"));
        Line later = (Line) Objects.requireNonNull(
                Payloads.read(Payloads.write(new EarlierLine("tea")), Payloads.type(Line.class)));
        assertThat(later.pieces()).isZero();
        assertThat(later.size()).isNull();
    }

    private record Hold(long reservation) {}

    private record Renamed(@JsonAlias("item") String article) {}

    @Test
    void aRecordWithoutAKnownFieldIsRefused() {
        byte[] line = Payloads.write(new Line("tea", 2, BigDecimal.TEN, Size.SMALL));

        assertThatThrownBy(() -> Payloads.read(line, Payloads.type(Hold.class))).hasMessageContaining("none of them");
        assertThat(Payloads.read(line, Payloads.type(Renamed.class))).isEqualTo(new Renamed("tea"));
    }

    private static Object line(String json) {
        return Objects.requireNonNull(Payloads.read(json.getBytes(StandardCharsets.UTF_8), Payloads.type(Line.class)));
    }

    @Test
    void aFractionIsNotCutOff() {
        assertThatThrownBy(() -> line("{\"pieces\": 12.99}")).hasMessageContaining("12.99");
        assertThatThrownBy(() -> line("{\"unit\": \"kg\", \"pieces\": 0.5}")).hasMessageContaining("0.5");
        assertThat(line("{\"item\": \"tea\", \"pieces\": 12.0, \"price\": 4.00, \"size\": \"SMALL\"}"))
                .isEqualTo(new Line("tea", 12, new BigDecimal("4.00"), Size.SMALL));
    }

    private record Item(int qty) {}

    private record Basket(String id, List<Item> items) {}

    @Test
    void aNestedRecordWithoutAnyKnownFieldIsRefused() {
        assertThatThrownBy(
                () -> Payloads.read("{\"id\":\"a\",\"items\":[{\"quantity\":3}]}".getBytes(StandardCharsets.UTF_8),
                        Payloads.type(Basket.class)))
                .hasMessageContaining("[quantity]");
        assertThat(Payloads.read("{\"id\":\"a\",\"items\":[{\"qty\":0,\"note\":1}]}".getBytes(StandardCharsets.UTF_8),
                Payloads.type(Basket.class))).isEqualTo(new Basket("a", List.of(new Item(0))));
    }
}
