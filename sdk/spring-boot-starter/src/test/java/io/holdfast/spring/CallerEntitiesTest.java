package io.holdfast.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.spring.TransactionalCallerTest.Shop;
import jakarta.persistence.LockModeType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.hibernate.Session;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.transaction.TransactionAutoConfiguration;
import org.springframework.dao.OptimisticLockingFailureException;

/** A Try does not decide on outdated entities of its caller or an earlier Try. */
class CallerEntitiesTest extends HallApplication {
    @ParameterizedTest
    @EnumSource
    void aSecondTryNeverMissesTheFirst(Style style) {
        run(style, context -> {
            for (int lock : List.of(1, 2)) {
                List<Integer> reserved = new ArrayList<>();
                assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
                    entities(context).find(Hall.class, 2L);
                    for (int line = 0; line < 2; line++) {
                        context.getBean(Banks.Money.class).hold(lock);
                        reserved.add(line);
                    }
                })).hasStackTraceContaining(style == Style.ENTITY ? "sold out" : OUTDATED);
                assertThat(reserved).containsExactly(0);
            }
        });
    }

    @ParameterizedTest
    @EnumSource
    void aTryNeverMissesAnOrderThatHasCommittedSinceItsCallerLoadedTheEntity(Style style) {
        run(style, context -> {
            for (int lock : List.of(1, 2)) {
                assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
                    Hall hall = entities(context).find(Hall.class, 1L);
                    assertThat(style.free(hall)).isEqualTo(5);
                    hall.note = "seen";
                    other().update(
                            "update Quota set free = 2; update Hall set free = 2, balance = 2; insert into Booking (id, hall_id, seats) values (1, 1, 3)");
                    context.getBean(Banks.Money.class).hold(lock);
                })).hasRootCauseInstanceOf(OptimisticLockingFailureException.class);
                other().update("update Quota set free = 5; update Hall set free = 5, balance = 5; delete from Booking");
            }
        });
    }

    @ParameterizedTest
    @CsvSource({"ASSOCIATION, update Quota set free = 2, differs from",
            "ENTITY, update Hall set free = 4, differs from",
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

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    @Tag("extended")
    void atRepeatableReadATryCannotFollowALoadedAssociation(int lock) {
        pool.setTransactionIsolation("TRANSACTION_REPEATABLE_READ");
        run(Style.ENTITY, Following.class, context -> {
            other().update("insert into Booking (id, hall_id, seats) values (1, 1, 0)");
            assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
                assertThat(lock == 1
                        ? entities(context).find(Quota.class, 1L).halls
                        : List.of(entities(context).find(Hall.class, 1L))).isNotEmpty();
                context.getBean(Banks.Money.class).hold(lock);
            })).hasStackTraceContaining("cannot be checked at REPEATABLE READ");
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
    void aComparisonKeepsTheOrderOfTheCallersList() {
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
    void aTryCannotRepeatItsUpdateQueryOnAnEntity() {
        run(Style.ENTITY, Taking.class, context -> {
            Seats.beforeLock = entities -> Style.update(entities, "free");
            assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
                entities(context).find(Hall.class, 1L);
                context.getBean(Banks.Money.class).hold(3);
            })).hasStackTraceContaining(OUTDATED);
        });
    }

    @Test
    void onlyTheRowsThatATryGetsAreCompared() {
        run(Style.ENTITY, Subtracting.class, context -> {
            Subtracting.finder = (entities, id) -> entities.find(Hall.class, id);

            assertThatThrownBy(() -> order(context, 1, 1)).hasStackTraceContaining(OUTDATED);
            order(context, 1, 2);

            assertThat(other().queryForList("select free from Hall", Integer.class)).containsExactly(2, 2);
        });
    }

    @Test
    void aTryCanRefreshAnOutdatedEntityAfterItsLock() {
        run(Style.ENTITY, Subtracting.class, context -> {
            Subtracting.finder = (entities, id) -> {
                Hall hall = entities.find(Hall.class, id, LockModeType.PESSIMISTIC_WRITE);
                entities.refresh(hall);
                return hall;
            };

            assertThatThrownBy(() -> order(context, 1, 1)).hasMessageContaining("sold out");
        });
    }

    @Test
    void theEntitiesInTheRowsOfAViewAreCompared() {
        run(Style.ENTITY, Subtracting.class, context -> {
            other().execute("create view venues as select *, 0 as booked from Hall where id = 1");
            Subtracting.finder = (entities,
                    id) -> (Hall) entities.createNativeQuery("select * from venues", Hall.class).getSingleResult();

            assertThatThrownBy(() -> order(context, 1, 1)).hasStackTraceContaining(OUTDATED);
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aSubselectIsCompared(int way) {
        run(Style.ENTITY, Attending.class,
                context -> assertThatThrownBy(() -> order(context, way, way)).hasStackTraceContaining(OUTDATED));
    }

    @Test
    void anAssignmentThatWouldOverwriteAnotherIsRefused() {
        run(Style.ENTITY, Marking.class, context -> assertThatThrownBy(() -> context.getBean(Shop.class).order(() -> {
            entities(context).find(Hall.class, 1L);
            other().update("update Hall set note = 'closed'");
            context.getBean(Banks.Money.class).hold(1);
        })).hasStackTraceContaining(OUTDATED));
    }

    @Test
    void afterTheCommitAnEntityKeepsItsValuesAndCannotEraseNewerOnes() {
        run(Style.ENTITY, Taking.class, context -> inView(context, () -> {
            Hall hall = entities(context).find(Hall.class, 1L);
            order(context, 1);
            other().update("update Hall set free = 1");

            assertThat(entities(context).createQuery("from Hall", Hall.class).getResultList()).contains(hall);
            assertThat(hall.free).isEqualTo(4);
            assertThatThrownBy(() -> order(context, 1)).hasStackTraceContaining(OUTDATED);
            assertThatThrownBy(() -> context.getBean(Shop.class).local(() -> entities(context).merge(hall)))
                    .hasStackTraceContaining("differs from its row");
            assertThat(freeSeats()).isOne();
        }));
    }
}
