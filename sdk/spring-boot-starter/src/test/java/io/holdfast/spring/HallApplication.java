package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;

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
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.hibernate.annotations.Formula;
import org.hibernate.annotations.Immutable;
import org.hibernate.annotations.Subselect;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.transaction.TransactionAutoConfiguration;
import org.springframework.boot.test.context.runner.ContextConsumer;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** An application whose callers and Trys share the entities of a theater. */
abstract class HallApplication extends JpaApplication {

    static final String OUTDATED = "differs from the database";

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
        public @Nullable Integer price;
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
                case FORMULA, COLLECTION -> {
                    book(entities, hall);
                    entities.flush();
                }
                case ASSOCIATION -> entities.createNativeQuery("update Quota set free = free - 3").executeUpdate();
            }
        }

        static void update(EntityManager entities, String column) {
            entities.createNativeQuery("update Hall set " + column + " = " + column + " - 3 where id = 1")
                    .executeUpdate();
        }

        static void book(EntityManager entities, Hall hall) {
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
        static volatile Style style = Style.ENTITY;
        static volatile Consumer<EntityManager> beforeLock = EntityManager::isOpen;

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

    /** Its argument is the id of a hall. */
    static class Subtracting extends OnlyTrying {
        static volatile BiFunction<EntityManager, Long, Hall> finder = (entities, id) -> entities.find(Hall.class, id);

        Subtracting(EntityManagerFactory factory) {
            super(factory);
        }

        @Override
        public void hold(int id) {
            if (finder.apply(entities, (long) id).free < 3) {
                throw new RejectedException("sold out");
            }
            entities.createNativeQuery("update Hall set free = free - 3 where id = " + id).executeUpdate();
            entities.createQuery("select sum(free) from Hall").getSingleResult();
        }
    }

    static class Attending extends OnlyTrying {
        Attending(EntityManagerFactory factory) {
            super(factory);
        }

        @Override
        public void hold(int way) {
            Attendance attendance = way == 1
                    ? entities.createQuery("from Attendance", Attendance.class).getSingleResult()
                    : entities.find(Attendance.class, 1L);
            assertThat(attendance.seats).isZero();
            entities.persist(new Booking());
            entities.flush();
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

    void run(Style style, ContextConsumer<ApplicationContext> test) {
        run(style, Seats.class, test);
    }

    void run(Style style, Class<?> participant, ContextConsumer<ApplicationContext> test) {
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

    JdbcTemplate other() {
        return new JdbcTemplate(pool.getDataSource());
    }

    static void inView(ApplicationContext context, TransactionalCallerTest.Code request) throws Exception {
        EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
        try (EntityManager open = factory.createEntityManager()) {
            TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(open));
            request.run();
        }
    }

    int freeSeats() {
        return other().queryForList("select free from Hall where id = 1", Integer.class).get(0);
    }

    static void order(ApplicationContext context, int... lines) throws Exception {
        context.getBean(Shop.class).order(() -> IntStream.of(lines).forEach(context.getBean(Banks.Money.class)::hold));
    }

}
