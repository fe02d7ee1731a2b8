package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.spring.TransactionalCallerTest.Shop;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.sql.DataSource;
import org.hibernate.FlushMode;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;

/** A caller and its Trys cannot discard each other's unflushed changes. */
class CallerFlushesTest extends HallApplication {
    @Test
    void aCallerCanCompleteAndDiscardItsChangesAfterItsTrys() {
        run(Style.ENTITY, Taking.class, context -> {
            context.getBean(Shop.class).order(() -> {
                Booking booking = new Booking();
                booking.hall = entities(context).find(Hall.class, 2L);
                booking.hall.bookings.add(booking);
                booking.hall.ushers.add(new Usher());
                Quota quota = (Quota) Hibernate.unproxy(booking.hall.quota);
                quota.free = 0;
                context.getBean(Banks.Money.class).hold(1);
                context.getBean(Banks.Money.class).hold(2);
                booking.price = 7;
                booking.seats = 1;
                booking.hall.ushers.clear();
                entities(context).refresh(quota);
            });
            assertThat(other()
                    .queryForMap(
                            "select price, total, (select free from Quota), (select max(id) from Usher) from Booking")
                    .values()).containsExactly(7, 10, 5, null);
            assertThat(freeSeats()).isEqualTo(2);
        });
    }

    @Test
    void theUnflushedReservationOfATryIsNeverDiscarded() {
        run(Style.ENTITY, Taking.class, context -> {
            EntityManager entities = entities(context);
            Function<Consumer<Hall>, Throwable> afterTry = discard -> catchThrowable(
                    () -> context.getBean(Shop.class).order(() -> {
                        context.getBean(Banks.Money.class).hold(1);
                        discard.accept(entities.find(Hall.class, 1L));
                    }));
            assertThat(afterTry.apply(hall -> entities.unwrap(Session.class).setReadOnly(hall, true)))
                    .hasMessageContaining("setReadOnly() has discarded");
            assertThat(afterTry.apply(hall -> entities.merge(new Hall())))
                    .hasMessageContaining("an older copy has discarded");
            assertThat(afterTry.apply(hall -> entities.unwrap(Session.class).setHibernateFlushMode(FlushMode.MANUAL)))
                    .hasMessageContaining("FlushMode.MANUAL");
            assertThat(afterTry.apply(hall -> entities.clear())).hasMessageContaining("clear() has discarded");
            assertThat(afterTry.apply(hall -> {
                hall.note = "tentative";
                entities.refresh(hall);
            })).hasMessageContaining("would discard");
            assertThat(freeSeats()).isEqualTo(5);
            assertThat(afterTry.apply(entities::refresh)).isNull();
            assertThat(afterTry.apply(entities::detach)).isNull();
            assertThat(afterTry.apply(hall -> {
                entities.flush();
                entities.clear();
            })).isNull();
            assertThat(freeSeats()).isEqualTo(2);
        });
    }

    @Test
    void aTryCannotClearTheUnflushedOrderOfItsCaller() {
        run(Style.ENTITY, Taking.class, context -> {
            Seats.beforeLock = EntityManager::clear;
            assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
                entities(context).persist(new Booking());
                context.getBean(Banks.Money.class).hold(1);
            })).hasMessageContaining("clear() has discarded");
            assertThat(freeSeats()).isEqualTo(5);
        });
    }

    @Test
    void theSqlOfATrySeesTheUnflushedReservationOfAnEarlierOne() {
        run(Style.ENTITY, Taking.class, context -> {
            List<Integer> seen = new ArrayList<>();
            Seats.beforeLock = entities -> seen.add(new JdbcTemplate(context.getBean(DataSource.class))
                    .queryForObject("select free from stage", Integer.class));
            other().execute("create view stage as select * from Hall where id = 1");
            context.getBean(Shop.class).order(() -> {
                context.getBean(Banks.Money.class).hold(1);
                context.getBean(Banks.Money.class).hold(1);
            });
            assertThat(seen).containsExactly(5, 4);
            assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
                entities(context).find(Quota.class, 1L).free = 0;
                context.getBean(Banks.Money.class).hold(1);
                context.getBean(Banks.Money.class).hold(1);
            })).hasStackTraceContaining("would also save the caller's changes");
        });
    }

    @Test
    void aCascadingRefreshKeepsTheReservationInAChild() {
        run(Style.ENTITY, Taking.class, context -> {
            other().update("insert into Booking (id, hall_id, seats) values (1, 2, 0)");
            Seats.beforeLock = entities -> entities.find(Hall.class, 2L).bookings.get(0).seats++;
            context.getBean(Shop.class).order(() -> {
                context.getBean(Banks.Money.class).hold(0);
                entities(context).refresh(entities(context).find(Hall.class, 2L));
            });
            assertThat(other().queryForList("select seats from Booking", Integer.class)).containsExactly(1);
        });
    }

    @Test
    void theQueryOfATryNeverFlushesWhatItIsStillBuilding() {
        run(Style.ENTITY, Taking.class, context -> {
            Function<String, Consumer<EntityManager>> pricing = sql -> entities -> {
                Booking booking = new Booking();
                booking.hall = entities.find(Hall.class, 1L);
                booking.hall.bookings.add(booking);
                booking.price = new JdbcTemplate(context.getBean(DataSource.class)).queryForObject(sql, Integer.class);
            };

            Seats.beforeLock = pricing.apply("select free from Hall where id = 2");
            assertThatThrownBy(() -> order(context, 1, 1)).hasStackTraceContaining("a flush would also save");
            Seats.beforeLock = pricing.apply("select free from Quota");
            order(context, 1, 1);

            assertThat(other().queryForList("select price from Booking", Integer.class)).containsExactly(5, 5);
        });
    }

    static class Adding extends OnlyTrying {
        static final int OWNING_SIDE = 1;
        static final int BOTH_SIDES = 2;
        static final int COUNT = 3;

        Adding(EntityManagerFactory factory) {
            super(factory);
        }

        @Override
        public void hold(int step) {
            Booking booking = new Booking();
            booking.hall = entities.find(Hall.class, 1L);
            if (step == COUNT) {
                assertThat(booking.hall.bookings).hasSize(1);
                return;
            }
            entities.persist(booking);
            if (step == BOTH_SIDES) {
                booking.hall.bookings.add(booking);
            }
        }
    }

    @Test
    void aNewElementIsNeverFlushedIntoALazyList() {
        run(Style.ENTITY, Adding.class, context -> {
            assertThatThrownBy(() -> order(context, Adding.OWNING_SIDE, Adding.COUNT))
                    .hasStackTraceContaining("contain twice");

            order(context, Adding.BOTH_SIDES, Adding.COUNT);

            assertThat(other().queryForList("select id from Booking")).hasSize(1);
        });
    }
}
