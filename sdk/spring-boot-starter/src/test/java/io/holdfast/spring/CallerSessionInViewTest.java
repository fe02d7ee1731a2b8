package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.spring.TransactionalCallerTest.Shop;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The session of a request outlives its global transactions. */
class CallerSessionInViewTest extends HallApplication {
    @Test
    void anOpenSessionCanAddToACollectionWhoseElementHasBeenDeleted() {
        run(Style.ENTITY, context -> {
            other().update("insert into Booking (id, hall_id, seats) values (1, 1, 0)");
            EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
            try (EntityManager inView = factory.createEntityManager()) {
                TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(inView));
                Hall hall = inView.find(Hall.class, 1L);
                assertThat(hall.bookings).hasSize(1);
                other().update("delete from Booking");
                context.getBean(Shop.class).global(() -> context.getBean(Banks.Money.class).hold(1));

                context.getBean(Shop.class).local(() -> {
                    Booking added = new Booking();
                    added.hall = hall;
                    hall.bookings.add(added);
                });
            }
            assertThat(other().queryForList("select seats from Booking", Integer.class)).containsExactly(3);
        });
    }

    @Test
    void aFilteredCollectionStaysAsTheCallerHasFetchedIt() {
        run(Style.ENTITY, Counting.class, context -> inView(context, () -> {
            other().update("insert into Booking (id, hall_id, seats) values (1, 1, 1), (2, 1, 0)");
            Hall hall = entities(context)
                    .createQuery("select h from Hall h join fetch h.bookings b where b.seats > 0", Hall.class)
                    .getSingleResult();

            context.getBean(Shop.class).order(() -> context.getBean(Banks.Money.class).hold(1));

            assertThat(hall.bookings).extracting(booking -> booking.id).containsExactly(1L);
        }));
    }

    @Test
    void aCollectionKeepsItsOrderAndGetsNoElementThatTheCallerHasOnlySaved() {
        run(Style.UPDATE_QUERY, Counting.class, context -> inView(context, () -> {
            other().update("insert into Booking (id, hall_id, seats) values (1, 1, 0), (2, 1, 0)");
            Hall hall = entities(context).find(Hall.class, 1L);

            context.getBean(Shop.class).order(() -> {
                Collections.reverse(hall.bookings);
                Style.book(entities(context), hall);
                context.getBean(Banks.Money.class).hold(1);
            });

            assertThat(hall.bookings).extracting(booking -> booking.id).containsExactly(2L, 1L);
        }));
    }

    @Test
    void aBodyWithoutATransactionRereadsTheWritesOfItsTrys() {
        run(Style.ENTITY, Counting.class, context -> inView(context, () -> context.getBean(Shop.class).global(() -> {
            EntityManager entities = entities(context);
            assertThat(entities.find(Hall.class, 1L).free).isEqualTo(5);
            context.getBean(Banks.Money.class).hold(1);
            assertThat(entities.find(Hall.class, 1L).free).isEqualTo(2);
            context.getBean(Banks.Money.class).hold(1);
            assertThat(entities.createQuery("from Hall where id = 1", Hall.class).getSingleResult().free).isEqualTo(-1);
            context.getBean(Banks.Money.class).hold(1);
        })));
    }

    @Test
    void anEntityThatAListenerHasSavedCanBeSavedAgain() {
        run(Style.ENTITY, context -> inView(context, () -> {
            Hall hall = entities(context).find(Hall.class, 2L);
            assertThat(hall.bookings).isEmpty();
            TransactionTemplate own = transaction(context);
            own.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);

            context.getBean(Shop.class).order(() -> {
                context.getBean(Banks.Money.class).hold(1);
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {

                    @Override
                    public void afterCommit() {
                        hall.note = "mailed";
                        own.executeWithoutResult(status -> entities(context).merge(hall));
                        other().update("insert into Booking (id, hall_id, seats) values (1, 2, 0)");
                    }
                });
            });
            context.getBean(Shop.class)
                    .local(() -> hall.note += entities(context).find(Hall.class, 2L).bookings.size());

            assertThat(other().queryForList("select note from Hall where id = 2", String.class))
                    .containsExactly("mailed0");
        }));
    }

    @Test
    void aSetStillFindsItsElementAfterTheRefresh() {
        run(Style.ENTITY, Counting.class, context -> inView(context, () -> {
            Hall hall = entities(context).find(Hall.class, 2L);
            Usher usher = new Usher();
            context.getBean(Shop.class).local(() -> hall.ushers.add(usher));
            other().update("update Usher set shifts = 1");

            context.getBean(Shop.class).order(() -> context.getBean(Banks.Money.class).hold(1));

            assertThat(hall.ushers.remove(usher)).isTrue();
        }));
    }

    @Test
    void aBodyWithChangesRereadsTheWritesOfItsTrys() {
        run(Style.ENTITY, Counting.class, context -> inView(context, () -> context.getBean(Shop.class).global(() -> {
            Hall hall = entities(context).find(Hall.class, 1L);
            context.getBean(Banks.Money.class).hold(1);
            hall.note = "tentative";
            assertThat(entities(context).find(Hall.class, 1L).free).isEqualTo(2);
            hall.note = "";
        })));
    }
}
