package io.holdfast.spring;

import static io.holdfast.spring.WebRequest.order;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.Holdfast;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The children of an entity that a web request changes before, in and after a global transaction. */
class EntityCollectionsTest {

    @Entity(name = "Basket")
    static class Basket {
        @Id
        public long id = 1;
        public String note = "";
        @OneToMany(mappedBy = "basket", cascade = CascadeType.ALL, orphanRemoval = true)
        public List<Line> lines = new ArrayList<>();

        Line line(String item) {
            Line line = new Line();
            line.item = item;
            line.basket = this;
            return line;
        }
    }

    @Entity(name = "Line")
    static class Line {
        @Id
        @GeneratedValue
        public @Nullable Long id;
        public String item = "";
        @ManyToOne
        public @Nullable Basket basket;
    }

    private final WebRequest web = new WebRequest(Basket.class, Line.class);
    private final Line other = new Line();

    /** With a basket of two lines. */
    private void request(Consumer<Holdfast> handler) {
        Basket basket = new Basket();
        basket.lines.addAll(List.of(basket.line("tea"), basket.line("milk")));
        web.persist(basket, other);
        web.run(handler);
    }

    private Basket basket() {
        return web.entities.find(Basket.class, 1L);
    }

    private void addElsewhere(String item) {
        CompletableFuture
                .runAsync(() -> web.jdbc.update("insert into Line (id, item, basket_id) values (1000, ?, 1)", item))
                .join();
    }

    private List<String> save() {
        web.commit();
        return web.jdbc.queryForList("select item from Line where basket_id = 1 order by item", String.class);
    }

    @ParameterizedTest
    @CsvSource({"added without loading, T16", "replaced by a new one, T16", "replaced by another, T16",
            "assigned, T16", "reordered, Confirmed"})
    void aChangeInABodyHasToBeSaved(String way, String outcome) {
        request(holdfast -> assertThat(order(holdfast, () -> {
            Basket basket = basket();
            switch (way) {
                case "added without loading" -> basket.lines.add(new Line());
                case "replaced by a new one" -> basket.lines.set(0, new Line());
                case "replaced by another" -> basket.lines.set(0, other);
                case "assigned" -> basket.lines = List.of(basket.lines.get(0), new Line());
                default -> Collections.reverse(basket.lines);
            }
        })).asString().contains(outcome));
    }

    @ParameterizedTest
    @CsvSource({"gift, Confirmed", "deposit, T16"})
    void aNewChildIsSavedOnlyByARowWithItsContent(String stored, String outcome) {
        request(holdfast -> assertThat(order(holdfast, () -> {
            assertThat(basket().lines).hasSize(2);
            addElsewhere(stored);
            basket().lines.add(basket().line("gift"));
        })).asString().contains(outcome));
    }

    @ParameterizedTest
    @ValueSource(strings = {"never", "before", "in the body"})
    void aChildThatWasAddedBeforeTheBodyIsSavedAfterIt(String loaded) {
        request(holdfast -> {
            if (loaded.equals("before")) {
                assertThat(basket().lines).hasSize(2);
            }
            basket().lines.add(basket().line("gift"));
            order(holdfast, () -> {
                if (loaded.equals("in the body")) {
                    assertThat(basket().lines).hasSize(3);
                }
            }).get();
            assertThat(save()).containsExactly("gift", "milk", "tea");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"never", "before", "in the body"})
    void itDoesNotHideOneThatTheBodyAdds(String loaded) {
        request(holdfast -> {
            if (loaded.equals("before")) {
                assertThat(basket().lines).hasSize(2);
            }
            basket().lines.add(basket().line("gift"));
            assertThat(order(holdfast, () -> {
                if (loaded.equals("in the body")) {
                    assertThat(basket().lines).hasSize(3);
                }
                basket().lines.add(basket().line("card"));
            })).asString().contains("T16");
        });
    }

    /** The unsaved note prevents a reload of the lines. */
    private void makeLinesStale(Holdfast holdfast) {
        basket().note = "urgent";
        assertThat(basket().lines).hasSize(2);
        order(holdfast, () -> addElsewhere("deposit")).get();
    }

    @Test
    void staleChildrenCannotBeCleared() {
        request(holdfast -> {
            makeLinesStale(holdfast);
            basket().lines.clear();
            assertThatThrownBy(this::save).hasStackTraceContaining("Load and change the entity after");
        });
    }

    @Test
    void oneOfThemCanBeRemoved() {
        request(holdfast -> {
            makeLinesStale(holdfast);
            basket().lines.removeIf(line -> line.item.equals("tea"));
            assertThat(save()).containsExactly("deposit", "milk");
        });
    }
}
