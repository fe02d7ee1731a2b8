package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.api.RejectedException;
import io.holdfast.spring.TransactionalCallerTest.Shop;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityListeners;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.LockModeType;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.OneToMany;
import jakarta.persistence.PrePersist;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.sql.DataSource;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.hibernate.annotations.Formula;
import org.hibernate.annotations.Immutable;
import org.hibernate.annotations.Subselect;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.transaction.TransactionAutoConfiguration;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A Try sees the stored state of the entities that its caller or an earlier Try has loaded. */
class CallerEntitiesTest extends JpaApplication {

    private static final String OUTDATED = "differs from the database";

    @Entity(name = "Hall")
    @DynamicUpdate
    @FilterDef(name = "open", defaultCondition = "free > 0")
    @Filter(name = "open")
    static class Hall {
        @Id
        public long id = 1;
        public int free = 5;
        @Column(updatable = false)
        public int balance = 5;
        @Formula("(select coalesce(sum(b.seats), 0) from Booking b where b.hall_id = id)")
        public int booked;
        @OneToMany(mappedBy = "hall", cascade = CascadeType.ALL, orphanRemoval = true)
        public List<Booking> bookings = new ArrayList<>();
        @OneToMany(cascade = CascadeType.PERSIST)
        public Set<Usher> ushers = new HashSet<>();
        public String note = "";
        @ManyToOne(fetch = FetchType.LAZY)
        public Quota quota;
    }

    @Entity(name = "Quota")
    static class Quota {
        @Id
        public long id;
        public int free;
        @OneToMany(mappedBy = "quota")
        public List<Hall> halls = new ArrayList<>();

        public int getFree() {
            return free;
        }
    }

    @Entity(name = "Booking")
    @EntityListeners(Totals.class)
    static class Booking {
        @Id
        public long id = System.nanoTime();
        @ManyToOne
        public Hall hall;
        public int seats = 3;
        @Column(updatable = false)
        public Integer price;
        public Integer total;

        int getSeats() {
            return seats;
        }
    }

    public static class Totals {

        @PrePersist
        void compute(Booking booking) {
            booking.total = 10 * booking.getSeats();
        }
    }

    @Entity(name = "Usher")
    static class Usher {

        @Id
        public long id = 1;
        public int shifts;

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Usher usher && id == usher.id && shifts == usher.shifts;
        }

        @Override
        public int hashCode() {
            return shifts;
        }
    }

    @Entity(name = "Attendance")
    @Immutable
    @Subselect("select 1 as id, coalesce(sum(seats), 0) as seats from Booking")
    static class Attendance {
        @Id
        public long id;
        public int seats;
    }

    /** How a Try finds the number of free seats, and takes three. */
    enum Style {
        ENTITY, UPDATE_QUERY, READ_ONLY_COLUMN, FORMULA, COLLECTION, ASSOCIATION;

        int free(Hall hall) {
            return switch (this) {
                case ENTITY, UPDATE_QUERY -> hall.free;
                case READ_ONLY_COLUMN -> hall.balance;
                case FORMULA -> 5 - hall.booked;
                case COLLECTION -> 5 - 3 * hall.bookings.size();
                case ASSOCIATION -> hall.quota.getFree();
            };
        }

        void take(EntityManager entities, Hall hall) {
            switch (this) {
                case ENTITY -> hall.free -= 3;
                case UPDATE_QUERY -> update(entities, "free");
                case READ_ONLY_COLUMN -> update(entities, "balance");
                case FORMULA, COLLECTION -> book(entities, hall);
                case ASSOCIATION -> entities.createNativeQuery("update Quota set free = free - 3").executeUpdate();
            }
        }

        /** A Try is refused instead if it uses a collection, or a column that it is not known to write or writes in two ways. */
        String failure(boolean hasWritten) {
            return this == COLLECTION || hasWritten && this == UPDATE_QUERY || !hasWritten && this == ASSOCIATION
                    ? OUTDATED
                    : "sold out";
        }

        private static void update(EntityManager entities, String column) {
            entities.createNativeQuery("update Hall set " + column + " = " + column + " - 3 where id = 1")
                    .executeUpdate();
        }

        private static void book(EntityManager entities, Hall hall) {
            Booking booking = new Booking();
            booking.hall = hall;
            entities.persist(booking);
        }
    }

    private static final List<Function<EntityManager, Hall>> LOCKS = List.of(
            entities -> entities.find(Hall.class, 1L, LockModeType.PESSIMISTIC_WRITE),
            entities -> entities.createQuery("from Hall where id = 1", Hall.class)
                    .setLockMode(LockModeType.PESSIMISTIC_WRITE).getSingleResult());

    static class Seats implements Banks.Money {
        private static volatile Style style = Style.ENTITY;
        private static volatile Consumer<EntityManager> beforeLock = EntityManager::isOpen;

        final EntityManager entities;

        Seats(EntityManagerFactory factory) {
            entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        }

        @Override
        public void hold(int lock) {
            beforeLock.accept(entities);
            Hall hall = LOCKS.get(lock - 1).apply(entities);
            if (style.free(hall) < 3) {
                throw new RejectedException("sold out");
            }
            style.take(entities, hall);
        }

        @Override
        public void take(int lock) {
            // The tests look at the Try only.
        }

        @Override
        public void release(int lock) {
            // A rollback reverts the Try.
        }
    }

    abstract static class OnlyTrying implements Banks.Money {
        final EntityManager entities;

        OnlyTrying(EntityManagerFactory factory) {
            entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        }

        @Override
        public void take(int seats) {
            // The tests look at the Try only.
        }

        @Override
        public void release(int seats) {
            // A rollback reverts the Try.
        }
    }

    static class Taking extends OnlyTrying {

        Taking(EntityManagerFactory factory) {
            super(factory);
        }

        @Override
        public void hold(int seats) {
            Seats.beforeLock.accept(entities);
            entities.find(Hall.class, 1L).free -= seats;
        }
    }

    static class Subtracting extends OnlyTrying {

        Subtracting(EntityManagerFactory factory) {
            super(factory);
        }

        @Override
        public void hold(int seats) {
            assertThat(entities.find(Hall.class, 1L).free).isEqualTo(seats);
            Style.update(entities, "free");
            if (seats < 0) {
                entities.flush();
                entities.clear();
            }
        }
    }

    static class Marking extends OnlyTrying {

        Marking(EntityManagerFactory factory) {
            super(factory);
        }

        @Override
        public void hold(int seats) {
            entities.find(Hall.class, 1L, LockModeType.PESSIMISTIC_WRITE).note = "taken";
        }
    }

    static class Noting extends Seats {
        Noting(EntityManagerFactory factory) {
            super(factory);
        }

        @Override
        public void hold(int amount) {
            entities.find(Voucher.class, 1L).history.add("held");
        }
    }

    static class Counting extends Seats {

        Counting(EntityManagerFactory factory) {
            super(factory);
        }

        @Override
        public void hold(int amount) {
            entities.find(Hall.class, 1L);
            Style.update(entities, "free");
        }
    }

    static class Following extends Seats {
        Following(EntityManagerFactory factory) {
            super(factory);
        }

        @Override
        public void hold(int lock) {
            int taken = lock == 1
                    ? entities.find(Quota.class, 1L, LockModeType.PESSIMISTIC_WRITE).halls.size()
                    : entities.createQuery("from Booking", Booking.class).setLockMode(LockModeType.PESSIMISTIC_WRITE)
                            .getSingleResult().hall.free;
            assertThat(taken).isPositive();
        }
    }

    private void run(Style style, ContextConsumer<ApplicationContext> test) {
        run(style, Seats.class, test);
    }

    private void run(Style style, Class<?> participant, ContextConsumer<ApplicationContext> test) {
        Seats.style = style;
        Seats.beforeLock = EntityManager::isOpen;
        application(Hall.class, Booking.class, Quota.class, Attendance.class, Usher.class)
                .withConfiguration(
                        AutoConfigurations.of(AopAutoConfiguration.class, TransactionAutoConfiguration.class))
                .withPropertyValues("holdfast.wait=30s").withBean(participant).withBean(Shop.class).run(context -> {
                    other().update(
                            "insert into Quota (id, free) values (1, 5); insert into Hall (id, free, balance, note, quota_id)"
                                    + " values (1, 5, 5, '', 1), (2, 5, 5, '', 1)");
                    test.accept(context);
                });
    }

    private JdbcTemplate other() {
        return new JdbcTemplate(pool.getDataSource());
    }

    @ParameterizedTest
    @EnumSource
    void aSecondTrySeesTheFirst(Style style) {
        run(style, context -> {
            for (int lock : List.of(1, 2)) {
                List<Integer> reserved = new ArrayList<>();
                assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
                    entities(context).find(Hall.class, 2L);
                    for (int line = 0; line < 2; line++) {
                        context.getBean(Banks.Money.class).hold(lock);
                        reserved.add(line);
                    }
                })).hasStackTraceContaining(style.failure(true));
                assertThat(reserved).containsExactly(0);
            }
        });
    }

    @ParameterizedTest
    @EnumSource
    void aTrySeesAnOrderThatHasCommittedSinceItsCallerLoadedTheEntity(Style style) {
        run(style, context -> {
            for (int lock : List.of(1, 2)) {
                assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
                    Hall hall = entities(context).find(Hall.class, 1L);
                    assertThat(style.free(hall)).isEqualTo(5);
                    hall.note = "seen";
                    other().update(
                            "update Quota set free = 2; update Hall set free = 2, balance = 2; insert into Booking (id, hall_id, seats) values (1, 1, 3)");
                    context.getBean(Banks.Money.class).hold(lock);
                })).hasStackTraceContaining(style.failure(false));
                other().update("update Quota set free = 5; update Hall set free = 5, balance = 5; delete from Booking");
            }
        });
    }

    @ParameterizedTest
    @CsvSource({"ASSOCIATION, update Quota set free = 2, differs from",
            "ENTITY, update Hall set free = 4, free has changed",
            "COLLECTION, 'insert into Booking (id, hall_id, seats) values (1, 1, 0)', differs from"})
    void aTryThatQueriesBeforeItsLockMissesNoChange(Style style, String concurrent, String failure) {
        run(style, context -> {
            Seats.beforeLock = entities -> {
                entities.createQuery("select count(*) from Hall").getSingleResult();
                other().update(concurrent);
            };
            assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
                assertThat(style.free(entities(context).find(Hall.class, 1L))).isEqualTo(5);
                context.getBean(Banks.Money.class).hold(2);
            })).hasStackTraceContaining(failure);
        });
    }

    @Test
    void aTrySeesTheRowsOfAViewAndAnEntityThatItsCallerHasDeleted() {
        run(Style.ENTITY, context -> {
            other().execute("create view venues as select * from Quota");
            List<Object> seen = new ArrayList<>();
            Seats.beforeLock = entities -> {
                entities.createNativeQuery("update Quota set free = 1").executeUpdate();
                seen.add(((Quota) entities.createNativeQuery("select * from venues", Quota.class).getSingleResult())
                        .getFree());
                seen.add(entities.find(Hall.class, 2L).id);
            };
            context.getBean(Shop.class).order(() -> {
                entities(context).find(Quota.class, 1L);
                entities(context).find(Hall.class, 2L);
                entities(context).createNativeQuery("delete from Hall where id = 2").executeUpdate();
                context.getBean(Banks.Money.class).hold(1);
            });
            assertThat(seen).containsExactly(1, 2L);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSecondTrySeesTheFirstInASubselect(boolean isQueried) {
        run(Style.FORMULA, context -> {
            List<Integer> seats = new ArrayList<>();
            Seats.beforeLock = entities -> seats.add((isQueried
                    ? entities.createQuery("from Attendance", Attendance.class).getSingleResult()
                    : entities.find(Attendance.class, 1L)).seats);
            assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
                context.getBean(Banks.Money.class).hold(1);
                context.getBean(Banks.Money.class).hold(1);
            })).isInstanceOf(RejectedException.class);
            assertThat(seats).containsExactly(0, 3);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void atRepeatableReadATryCannotFollowALoadedAssociation(int lock) {
        pool.setTransactionIsolation("TRANSACTION_REPEATABLE_READ");
        run(Style.ENTITY, Following.class, context -> {
            other().update("insert into Booking (id, hall_id, seats) values (1, 1, 0)");
            assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
                assertThat(lock == 1
                        ? entities(context).find(Quota.class, 1L).halls
                        : List.of(entities(context).find(Hall.class, 1L))).isNotEmpty();
                context.getBean(Banks.Money.class).hold(lock);
            })).hasStackTraceContaining("cannot be reloaded at REPEATABLE READ");
        });
    }

    @Test
    void theQueriesOfAGuardDoNotCountAsThoseOfTheTry() {
        pool.setTransactionIsolation("TRANSACTION_REPEATABLE_READ");
        application(Voucher.class)
                .withConfiguration(
                        AutoConfigurations.of(AopAutoConfiguration.class, TransactionAutoConfiguration.class))
                .withBean(Noting.class).withBean(Shop.class).run(context -> {
                    context.getBean(Shop.class).local(() -> entities(context).persist(new Voucher()));
                    context.getBean(Shop.class).order(() -> context.getBean(Banks.Money.class).hold(1));

                    assertThat(other().queryForList("select history from Voucher_history", String.class))
                            .containsExactly("held");
                });
    }

    @Test
    void aFilterThatTheConfirmWouldLackIsRefused() {
        run(Style.ENTITY, Following.class, context -> assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
            entities(context).unwrap(Session.class).enableFilter("open");
            context.getBean(Banks.Money.class).hold(1);
        })).hasMessageContaining("a Hibernate filter"));
    }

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
    void aReloadKeepsTheOrderOfTheCallersList() {
        run(Style.ENTITY, context -> {
            other().update("insert into Booking (id, hall_id, seats) values (1, 1, 0), (2, 1, 0)");
            context.getBean(Shop.class).order(() -> {
                Hall hall = entities(context).find(Hall.class, 1L);
                Collections.reverse(hall.bookings);
                context.getBean(Banks.Money.class).hold(1);

                assertThat(hall.bookings).extracting(booking -> booking.id).containsExactly(2L, 1L);
            });
        });
    }

    @Test
    void theCallerCannotWriteAValueThatItHasComputedBeforeTheReload() {
        run(Style.ENTITY, context -> {
            assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
                Hall hall = entities(context).find(Hall.class, 1L);
                int free = hall.free;
                other().update("update Hall set free = 4");
                context.getBean(Banks.Money.class).hold(1);
                hall.free = free - 3;
            })).hasStackTraceContaining("a Try has reloaded it");

            context.getBean(Shop.class).order(() -> {
                Hall hall = entities(context).find(Hall.class, 1L);
                other().update("update Hall set free = 3");
                context.getBean(Banks.Money.class).hold(2);
                hall.note = "ordered";
            });
            assertThat(other().queryForMap("select free, note from Hall where id = 1").values()).containsExactly(0,
                    "ordered");
        });
    }

    static void inView(ApplicationContext context, TransactionalCallerTest.Code request) throws Exception {
        EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
        try (EntityManager open = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(open));
            request.run();
        }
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

            assertThat(entities(context).find(Hall.class, 1L).free).isEqualTo(2);
            assertThat(hall.bookings).extracting(booking -> booking.id).containsExactly(2L, 1L);
        }));
    }

    @Test
    void aColumnThatNoParticipantWritesKeepsItsValueForTheCaller() {
        run(Style.ENTITY, context -> {
            Seats.beforeLock = entities -> entities.find(Hall.class, 2L);

            context.getBean(Shop.class).order(() -> {
                Hall hall = entities(context).find(Hall.class, 2L);
                other().update("update Hall set note = 'closed' where id = 2");
                context.getBean(Banks.Money.class).hold(1);
                assertThat(hall.note).isEmpty();
            });
        });
    }

    @Test
    void theCallerCannotRestoreAValueBehindItsOwnUpdateQuery() {
        run(Style.ENTITY, Counting.class, context -> assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
            other().update("insert into Booking (id, hall_id, seats) values (1, 2, 0)");
            Booking booking = entities(context).find(Booking.class, 1L);
            context.getBean(Banks.Money.class).hold(1);
            entities(context).createQuery("update Booking set seats = 1").executeUpdate();
            booking.seats = 0;
            booking.hall = entities(context).find(Hall.class, 1L);
        })).hasStackTraceContaining("differs from its row"));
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
    void anEntityThatAListenerHasSavedIsRefreshedAndCanBeSavedAgain() {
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
                    .containsExactly("mailed1");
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
    void aBodyWithChangesRereadsTheWritesOfItsTrys() {
        run(Style.ENTITY, Counting.class, context -> inView(context, () -> context.getBean(Shop.class).global(() -> {
            Hall hall = entities(context).find(Hall.class, 1L);
            context.getBean(Banks.Money.class).hold(1);
            hall.note = "tentative";
            assertThat(entities(context).find(Hall.class, 1L).free).isEqualTo(2);
            hall.note = "";
        })));
    }

    private int freeSeats() {
        return other().queryForList("select free from Hall where id = 1", Integer.class).get(0);
    }

    @Test
    void aTryThatHoldsALockCannotUseADeletedEntity() {
        run(Style.ENTITY, context -> {
            Seats.beforeLock = entities -> {
                entities.find(Hall.class, 1L, LockModeType.PESSIMISTIC_WRITE);
                entities.find(Hall.class, 2L);
            };
            assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
                entities(context).find(Hall.class, 2L);
                other().update("delete from Hall where id = 2");
                context.getBean(Banks.Money.class).hold(1);
            })).hasStackTraceContaining("deleted or hidden");
        });
    }

    @Test
    void aTransactionalCallerGetsOnlyWhatItsParticipantsAssign() {
        run(Style.ENTITY, Taking.class, context -> inView(context, () -> {
            Hall hall = entities(context).find(Hall.class, 2L);
            entities(context).find(Hall.class, 1L);
            other().update("update Hall set free = 1, note = 'closed' where id = 2");
            context.getBean(Shop.class).order(() -> context.getBean(Banks.Money.class).hold(1));
            assertThat(hall.free).isEqualTo(5);
            other().update("update Hall set free = 1 where id = 1");
            assertThat(entities(context).find(Hall.class, 1L).free).isOne();
            assertThat(entities(context).find(Hall.class, 2L).free).isEqualTo(5);
            assertThat(hall.note).isEmpty();
            assertThatThrownBy(() -> context.getBean(Shop.class).local(() -> hall.note += "!"))
                    .hasStackTraceContaining("differs from its row");
        }));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theCallerKeepsTheValuesThatATryHasReloadedForItself(boolean isReadOnly) {
        run(Style.UPDATE_QUERY, Subtracting.class, context -> context.getBean(Shop.class).order(() -> {
            Hall hall = entities(context).find(Hall.class, 1L);
            entities(context).unwrap(Session.class).setReadOnly(hall, isReadOnly);
            context.getBean(Banks.Money.class).hold(5);
            hall.note = isReadOnly ? "" : "ordered";
            context.getBean(Banks.Money.class).hold(2);
            context.getBean(Banks.Money.class).hold(-1);
            assertThat(hall.free).isEqualTo(5);
        }));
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
    void aReloadDoesNotDefeatTheConditionOfAnUpdateQuery() {
        run(Style.ENTITY, Taking.class, context -> {
            List<Integer> counts = new ArrayList<>();
            Seats.beforeLock = entities -> {
                Hall hall = entities.createQuery("from Hall where id = ?1", Hall.class)
                        .setParameter(1, 2L + counts.size()).getSingleResult();
                counts.add(entities.createQuery("update Hall set free = free - 1 where id = ?1 and free = ?2")
                        .setParameter(1, hall.id).setParameter(2, hall.free).executeUpdate());
            };
            other().update("insert into Hall (id, free, balance, note) values (3, 5, 5, '')");
            context.getBean(Shop.class).order(() -> {
                entities(context).find(Hall.class, 3L);
                other().update("update Hall set free = 4 where id = 3");
                context.getBean(Banks.Money.class).hold(0);
                context.getBean(Banks.Money.class).hold(0);
            });
            assertThat(counts).containsExactly(1, 0);
        });
    }

    @Test
    void theCallerSeesAnAssignmentThatEqualsTheReloadedValue() {
        run(Style.ENTITY, Marking.class, context -> context.getBean(Shop.class).order(() -> {
            Hall hall = entities(context).find(Hall.class, 1L);
            other().update("update Hall set note = 'taken'");
            context.getBean(Banks.Money.class).hold(1);
            assertThat(hall.note).isEqualTo("taken");
        }));
    }

    @Test
    void aTryCannotRepeatItsUpdateQueryOnAReloadedEntity() {
        run(Style.ENTITY, Taking.class, context -> {
            Seats.beforeLock = entities -> Style.update(entities, "free");
            assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
                entities(context).find(Hall.class, 1L);
                context.getBean(Banks.Money.class).hold(3);
            })).hasStackTraceContaining(OUTDATED);
        });
    }
}
