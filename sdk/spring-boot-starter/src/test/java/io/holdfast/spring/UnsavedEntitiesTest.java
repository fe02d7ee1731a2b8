package io.holdfast.spring;

import static io.holdfast.client.Workflow.step;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.api.Action;
import io.holdfast.api.Branch;
import io.holdfast.api.Compensate;
import io.holdfast.api.Operation;
import io.holdfast.client.Holdfast;
import io.holdfast.client.TransactionContext;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.payload.Payloads;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Changes to entities that no transaction would save: in operations, workflows and bodies. */
class UnsavedEntitiesTest extends JpaApplication {

    record Issued(List<Voucher> vouchers) {}

    @Test
    void aChangeToTheResultOfAStepHasToBeSaved() {
        application(Voucher.class).withPropertyValues("holdfast.branches.job.fence=steps").run(context -> {
            JdbcTemplate db = new JdbcTemplate(pool);
            AtomicBoolean saves = new AtomicBoolean();
            code = () -> step("issue", Issued.class, () -> new Issued(List.of(entities(context).merge(new Voucher()))),
                    issued -> {
                        Voucher voucher = issued.vouchers().get(0);
                        db.update("insert into Voucher (id, status, cents) values (2, 'refund', 0)");
                        db.update("update Voucher set status = 'used' where id = 1");
                        voucher.status = "void";
                        if (saves.get()) {
                            entities(context).merge(voucher);
                        }
                    }).vouchers().get(0).status = "sent";
            assertThat(deliver(context, Operation.ACTION)).asString().contains("not saved");
            assertThat(deliver(context, Operation.COMPENSATE)).asString().contains("not saved");
            saves.set(true);
            assertThat(deliver(context, Operation.COMPENSATE)).isInstanceOf(Answer.Done.class);
            assertThat(db.queryForList("select status from Voucher order by id", String.class))
                    .containsExactly("void", "refund");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "amount", "history", "history anew", "pockets"})
    void soHasAChangeToAnEntityThatWasLoadedBetweenSteps(String attribute) {
        application(Voucher.class).withPropertyValues("holdfast.branches.job.fence=steps").run(context -> {
            code = () -> {
                step("issue", () -> entities(context).persist(new Voucher()));
                Voucher voucher = entities(context).find(Voucher.class, 1L);
                switch (attribute) {
                    case "status" -> voucher.status = "sent";
                    case "amount" -> voucher.amount.cents = 10;
                    case "history anew" -> voucher.history = List.of("sent");
                    case "pockets" -> voucher.pockets.values().forEach(pocket -> pocket.cents = 10);
                    default -> voucher.history.add("sent");
                }
            };
            assertThat(deliver(context, Operation.ACTION)).asString()
                    .contains("Voucher." + attribute.replace(" anew", ""), "not saved");
        });
    }

    @ParameterizedTest
    @CsvSource({"detached, Voucher.status was changed and not saved",
            "changed after the save, Voucher.amount was changed",
            "detached and overwritten, Voucher.status was changed and not saved", "detached and updated, Done",
            "read-only, read-only transaction", "saved, Done"})
    void soHasOneUnderAFenceWithoutATransaction(String way, String response) {
        application(Voucher.class).withPropertyValues("holdfast.branches.job.fence=intent").run(context -> {
            TransactionTemplate transaction = new TransactionTemplate(
                    context.getBean(PlatformTransactionManager.class));
            transaction.executeWithoutResult(status -> entities(context).persist(new Voucher()));
            transaction.setReadOnly(way.equals("read-only"));
            code = () -> {
                Voucher voucher = entities(context).find(Voucher.class, 1L);
                voucher.status = "sent";
                if (!way.startsWith("detached")) {
                    transaction.executeWithoutResult(status -> entities(context).merge(voucher));
                } else if (!way.equals("detached")) {
                    new JdbcTemplate(pool).update("update Voucher set status = ?",
                            way.endsWith("updated") ? "sent" : "paid");
                }
                if (way.equals("changed after the save")) {
                    voucher.amount.cents = 10;
                }
            };
            assertThat(deliver(context, Operation.ACTION)).asString().contains(response);
        });
    }

    @ParameterizedTest
    @CsvSource({"local, false, Voucher.status was changed and not saved", "local, true, Done",
            "steps, false, Voucher.status was changed and not saved", "steps, true, Done"})
    void orOneFromAReadOnlyTransactionBesideThatOfTheFence(String fence, boolean saves, String response) {
        application(Voucher.class).withPropertyValues("holdfast.branches.job.fence=" + fence).run(context -> {
            transaction(context).executeWithoutResult(status -> entities(context).persist(new Voucher()));
            TransactionTemplate fresh = transaction(context);
            fresh.setPropagationBehavior(TransactionTemplate.PROPAGATION_REQUIRES_NEW);
            fresh.setReadOnly(true);
            Runnable change = () -> {
                Voucher voucher = Objects
                        .requireNonNull(fresh.execute(status -> entities(context).find(Voucher.class, 1L)));
                voucher.status = "sent";
                if (saves) {
                    entities(context).merge(voucher);
                }
            };
            code = fence.equals("steps") ? () -> step("send", change) : change;
            assertThat(deliver(context, Operation.ACTION)).asString().contains(response);
        });
    }

    @ParameterizedTest
    @CsvSource({"found, Voucher.status", "created, Voucher.status", "unchanged, Done", "rolled back, Done"})
    void alsoAfterTheTransactionOfAServiceHasReturnedIt(String way, String response) {
        application(Voucher.class).withPropertyValues("holdfast.branches.job.fence=intent").run(context -> {
            Runnable create = () -> transaction(context)
                    .executeWithoutResult(status -> entities(context).persist(new Voucher()));
            if (!way.equals("created")) {
                create.run();
            }
            ThrowingCallable service = () -> {
                Voucher voucher = transaction(context).execute(status -> {
                    Voucher managed = entities(context).merge(new Voucher());
                    managed.history.add("seen");
                    managed.amount.cents = 10;
                    if (way.equals("rolled back")) {
                        throw new IllegalStateException("the operation takes another path");
                    }
                    return managed;
                });
                if (!way.equals("unchanged")) {
                    Objects.requireNonNull(voucher).status = "sent";
                }
            };
            code = () -> assertThat(catchThrowable(service) != null).isEqualTo(way.equals("rolled back"));
            assertThat(deliver(context, Operation.ACTION)).asString().contains(response);
        });
    }

    @ParameterizedTest
    @CsvSource({"changed, T16", "changed and updated, Confirmed", "read, Confirmed",
            "changed and overwritten, T16", "changed in the session of a request, T16", "persisted, never flushed"})
    void aChangeInABodyHasToBeSavedToo(String way, String outcome) {
        application(Voucher.class).withBean(Tickets.class).run(context -> {
            transaction(context).executeWithoutResult(status -> entities(context).persist(new Voucher()));
            Holdfast holdfast = context.getBean(Holdfast.class);
            if (way.endsWith("overwritten")) {
                code = () -> TransactionContext
                        .independently(() -> new JdbcTemplate(pool).update("update Voucher set status = 'reserved'"));
            } else if (way.endsWith("request")) {
                EntityManagerFactory factory = context.getBean(EntityManagerFactory.class);
                TransactionSynchronizationManager.bindResource(factory,
                        new EntityManagerHolder(factory.createEntityManager()));
                entities(context).find(Voucher.class, 1L);
            }
            TransactionTemplate reading = transaction(context);
            reading.setReadOnly(true);
            assertThat(holdfast.tcc().run(() -> {
                if (way.equals("persisted")) {
                    reading.executeWithoutResult(status -> entities(context).merge(new Voucher()));
                }
                Voucher voucher = entities(context).find(Voucher.class, 1L);
                holdfast.branch(Ticket.class).hold("A1");
                code.run();
                if (!way.equals("read")) {
                    voucher.status = "paid";
                }
                if (way.endsWith("updated")) {
                    TransactionContext
                            .independently(() -> new JdbcTemplate(pool).update("update Voucher set status = 'paid'"));
                }
            })).asString().contains(outcome);
        });
    }

    @ParameterizedTest
    @CsvSource({"true, T16", "false, Confirmed"})
    void alsoOneToWhatAnIndependentBlockHasSaved(boolean changesLater, String outcome) {
        application(Voucher.class).withBean(Tickets.class).run(context -> {
            Holdfast holdfast = context.getBean(Holdfast.class);
            Voucher voucher = new Voucher();
            assertThat(holdfast.tcc().run(() -> {
                TransactionContext.independently(() -> transaction(context).executeWithoutResult(status -> {
                    entities(context).persist(voucher);
                    entities(context).flush();
                    voucher.status = "pending";
                }));
                holdfast.branch(Ticket.class).hold("A1");
                CompletableFuture
                        .runAsync(() -> new JdbcTemplate(pool).update("update Voucher set status = 'reserved'")).join();
                if (changesLater) {
                    voucher.status = "paid";
                }
            })).asString().contains(outcome);
        });
    }

    @Branch("redemption")
    interface Redemption {
        @Action
        void redeem(String change);

        @Compensate
        void restore(String change);
    }

    record Redeemer(EntityManager entities) implements Redemption {
        @Override
        public void redeem(String change) {
            Voucher voucher = entities.find(Voucher.class, 1L);
            step("take", () -> {
                Voucher managed = entities.find(Voucher.class, 1L);
                managed.amount.cents = 10;
                if (change.equals("history")) {
                    managed.history.add("taken");
                } else {
                    managed.status = change;
                }
            });
            if (voucher.status.equals("open") && voucher.history.isEmpty()) {
                step("credit", () -> entities.find(Voucher.class, 1L).pockets.clear());
            }
        }

        @Override
        public void restore(String change) {
            // The test looks at the action only.
        }
    }

    @ParameterizedTest
    @CsvSource({"taken, P13, P17] io.holdfast.spring.JpaApplication$Voucher.status, 0", "open, P13, Done, 10",
            "history, P13, Voucher.history, 0",
            "taken, P17, Done, 10"})
    void aStepCannotChangeWhatTheWorkflowUsesBetweenSteps(String change, String off, String response, int cents) {
        application(Voucher.class)
                .withPropertyValues("holdfast.branches.redemption.fence=steps", "holdfast.checks=" + off)
                .withInitializer(context -> ((GenericApplicationContext) context).registerBean(Redeemer.class,
                        () -> new Redeemer(entities(context))))
                .run(context -> {
                    transaction(context).executeWithoutResult(status -> entities(context).persist(new Voucher()));
                    assertThat(Objects.requireNonNull(context.getBean(ClientRuntime.class).participant("redemption"))
                            .call(new BranchRequest("order", "redemption.1", Operation.ACTION, "branch:redemption",
                                    Payloads.write(change), Duration.ofSeconds(20))))
                            .asString().contains(response);
                    assertThat(entities(context).find(Voucher.class, 1L).amount.cents).isEqualTo(cents);
                });
    }
}
