package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.spring.EntitiesBetweenCallsTest.Advice;
import io.holdfast.spring.TransactionalCallerTest.Shop;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Embedded;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.OrderColumn;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;

/** Changes that look like none: to the order of a list, to an embedded collection, or by the same amount as a Try. */
class LostCollectionChangesTest extends JpaApplication {
    @Embeddable
    static class Details {
        public String name = "tea";
        @ElementCollection
        public List<String> codes = new ArrayList<>(List.of("a"));
    }

    @Entity(name = "Recipe")
    static class Recipe {
        @Id
        public long id = 1;
        public int free = 5;
        @ElementCollection
        public @Nullable List<String> tags = new ArrayList<>(List.of("hot"));
        @ElementCollection
        @OrderColumn
        public List<String> steps = new ArrayList<>(List.of("boil", "pour"));
        @Embedded
        public Details details = new Details();
    }

    static class Kitchen extends HallApplication.OnlyTrying {
        Kitchen(EntityManagerFactory factory) {
            super(factory);
        }

        @Override
        public void hold(int amount) {
            Recipe recipe = entities.find(Recipe.class, 1L);
            recipe.free -= amount;
            recipe.details.codes.add("held");
        }
    }

    enum Change {
        NULL, ORDER, EMBEDDED, SAME_AMOUNT;

        void applyTo(Recipe recipe) {
            switch (this) {
                case NULL -> recipe.tags = null;
                case ORDER -> Collections.reverse(recipe.steps);
                case EMBEDDED -> recipe.details.codes.add("b");
                case SAME_AMOUNT -> recipe.free--;
            }
        }
    }

    private void run(ContextConsumer<ApplicationContext> test) {
        application(Recipe.class).withUserConfiguration(Advice.class).withBean(Shop.class).withBean(Kitchen.class)
                .run(context -> {
                    transaction(context).executeWithoutResult(status -> entities(context).persist(new Recipe()));
                    test.accept(context);
                });
    }

    @ParameterizedTest
    @EnumSource
    void aBodyWithoutATransactionIsCancelled(Change change) {
        run(context -> assertThatThrownBy(
                () -> HallApplication.inView(context, () -> context.getBean(Shop.class).global(() -> {
                    change.applyTo(entities(context).find(Recipe.class, 1L));
                    context.getBean(Banks.Money.class).hold(1);
                }))).hasStackTraceContaining("T16"));
    }

    @Test
    void itCanReadAnEmbeddedCollection() {
        run(context -> HallApplication.inView(context, () -> context.getBean(Shop.class).global(() -> {
            assertThat(entities(context).find(Recipe.class, 1L).details.codes).hasSize(1);
            context.getBean(Banks.Money.class).hold(1);
        })));
    }

    @Test
    void theEmbeddedCollectionOfATryIsSavedAndCannotBeDiscarded() {
        run(context -> {
            assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
                context.getBean(Banks.Money.class).hold(0);
                entities(context).clear();
            })).hasStackTraceContaining("clear() has discarded");

            HallApplication.order(context, 1);

            assertThat(new JdbcTemplate(pool).queryForList("select codes from Recipe_codes", String.class))
                    .containsExactlyInAnyOrder("a", "held");
        });
    }
}
