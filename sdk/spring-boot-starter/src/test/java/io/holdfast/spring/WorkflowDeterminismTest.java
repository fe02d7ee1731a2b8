package io.holdfast.spring;

import static io.holdfast.client.Workflow.step;
import static org.assertj.core.api.Assertions.assertThat;

import com.baomidou.mybatisplus.annotation.TableName;
import com.baomidou.mybatisplus.core.conditions.query.QueryWrapper;
import io.holdfast.api.OngoingException;
import io.holdfast.api.Operation;
import io.holdfast.api.RejectedException;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.payload.Payloads;
import io.holdfast.spring.Banks.Till;
import io.holdfast.spring.internal.analysis.AdviceChain;
import java.time.Duration;
import java.time.LocalDate;
import java.util.AbstractCollection;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import javax.sql.DataSource;
import kotlin.Unit;
import kotlin.coroutines.EmptyCoroutineContext;
import kotlin.jvm.internal.Ref;
import kotlinx.coroutines.BuildersKt;
import kotlinx.coroutines.CoroutineStart;
import org.apache.ibatis.annotations.Update;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A value that differs between the runs of a workflow is refused where a step or undo depends on it. */
class WorkflowDeterminismTest {

    @TableName("orders")
    record Order(long id, String status) {}

    abstract static class Base extends Till {
        final List<String> effects = new CopyOnWriteArrayList<>();
        final AtomicInteger runs = new AtomicInteger();

        Base(DataSource db) {
            super(db);
        }

        Order load() {
            return new Order(7, effects.isEmpty() ? "new" : "paid");
        }

        @Override
        public void refund(int amount) {
        }
    }

    static class RestoresAStatus extends Base {
        RestoresAStatus(DataSource db) {
            super(db);
        }

        @Override
        public void pay(int amount) {
            Order order = load();
            step("pay", () -> effects.add("paid"), () -> effects.add(order.status()));
            throw new RejectedException("no");
        }
    }

    interface Orders {
        default void updateById(Object order) {
        }

        default void updateBatchById(Collection<?> rows) {
        }

        @Update("update orders set status = #{order.status}")
        default void restore(long id, Order order) {
        }
    }

    static class SavesBesideAnUndoThatLoads extends Base {
        final Orders orders = new Orders() {
        };

        SavesBesideAnUndoThatLoads(DataSource db) {
            super(db);
        }

        @Override
        public void pay(int amount) {
            Order order = load();
            step("fee", () -> runs.incrementAndGet(), () -> Banks.account(db));
            step("pay", () -> effects.add("paid"), () -> orders.updateById(order));
            throw new RejectedException("no");
        }
    }

    static class PassesAnOrderToAMapper extends Base {
        final Orders orders = new Orders() {
        };

        PassesAnOrderToAMapper(DataSource db) {
            super(db);
        }

        @Override
        public void pay(int amount) {
            Order order = load();
            step("pay", () -> effects.add("paid"), () -> orders.restore(7, order));
            throw new RejectedException("no");
        }
    }

    @TableName("members")
    record Member(long id, LocalDate expires) {}

    static class RestoresDatesInABatch extends Base {
        final Orders orders = new Orders() {
        };

        RestoresDatesInABatch(DataSource db) {
            super(db);
        }

        @Override
        public void pay(int amount) {
            List<Member> before = List.of(new Member(7, LocalDate.of(2027 + effects.size(), 1, 1)));
            step("pay", () -> effects.add("paid"), () -> orders.updateBatchById(before));
            throw new RejectedException("no");
        }
    }

    static class UndoesByTheId extends Base {
        UndoesByTheId(DataSource db) {
            super(db);
        }

        @Override
        public void pay(int amount) {
            Order order = load();
            step("pay", () -> effects.add("was " + order.status()), () -> effects.add("undo " + order.id()));
            throw new RejectedException("no");
        }
    }

    static class CapturesAVariable extends Base {
        CapturesAVariable(DataSource db) {
            super(db);
        }

        @Override
        public void pay(int amount) {
            Ref.IntRef price = new Ref.IntRef();
            price.element = runs.incrementAndGet();
            step("pay", () -> effects.add("paid"), () -> effects.add("refund " + price.element));
            throw new RejectedException("no");
        }
    }

    static class CapturesAWrapper extends Base {
        CapturesAWrapper(DataSource db) {
            super(db);
        }

        @Override
        public void pay(int amount) {
            long id = amount == 1 ? runs.incrementAndGet() : 7;
            QueryWrapper<Order> row = new QueryWrapper<Order>().like("status", "new").and(one -> one.eq("id", id));
            step("pay", () -> effects.add("paid " + row.getSqlSegment().isEmpty()),
                    () -> effects.add("undo " + row.getSqlSegment().isEmpty()));
            throw new RejectedException("no");
        }
    }

    static class LoopsOverOpenItems extends Base {
        LoopsOverOpenItems(DataSource db) {
            super(db);
        }

        @Override
        public void pay(int amount) {
            for (String item : Stream.of("tea", "milk").filter(one -> !effects.contains(one)).toList()) {
                step("pay", () -> {
                    if (runs.incrementAndGet() == 2) {
                        throw new IllegalStateException("a transient failure");
                    }
                    effects.add(item);
                });
            }
        }
    }

    static class NumbersOpenItems extends Base {
        NumbersOpenItems(DataSource db) {
            super(db);
        }

        @Override
        public void pay(int amount) {
            List<String> open = Stream.of("tea", "milk", "rum").filter(one -> !effects.contains(one)).toList();
            for (String item : open) {
                step("line " + open.indexOf(item), () -> {
                    if (runs.incrementAndGet() == 2) {
                        throw new IllegalStateException("a transient failure");
                    }
                    effects.add(item);
                });
            }
        }
    }

    static class LaunchesInItsOwnScope extends Base {
        LaunchesInItsOwnScope(DataSource db) {
            super(db);
        }

        @Override
        public void pay(int amount) {
            try {
                BuildersKt.runBlocking(EmptyCoroutineContext.INSTANCE, (scope, caller) -> {
                    step("pay", () -> BuildersKt.launch(scope, EmptyCoroutineContext.INSTANCE, CoroutineStart.DEFAULT,
                            (inner, continuation) -> Unit.INSTANCE));
                    return Unit.INSTANCE;
                });
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    @TableName("drafts")
    static class Draft {
        long id;
    }

    static class CachesItsEntity extends Base {
        final List<Draft> recent = new CopyOnWriteArrayList<>();
        final Collection<String> writeBuffer = new AbstractCollection<>() {
            @Override
            public Iterator<String> iterator() {
                throw new UnsupportedOperationException();
            }

            @Override
            public int size() {
                return 0;
            }
        };

        CachesItsEntity(DataSource db) {
            super(db);
        }

        @Override
        public void pay(int amount) {
            Draft draft = new Draft();
            step("insert", () -> {
                draft.id = 7;
                recent.add(draft);
            });
        }
    }

    record Line(String id) {}

    record Basket(List<Line> lines) {}

    static class KeepsAnIdInAContext extends Base {
        KeepsAnIdInAContext(DataSource db) {
            super(db);
        }

        @Override
        public void pay(int amount) {
            Basket basket = new Basket(List.of(new Line(amount == 1 ? UUID.randomUUID().toString() : "tea")));
            step("order", () -> effects.add("paid"), () -> effects.add("undo " + basket.lines().get(0).id()));
        }
    }

    static class GeneratesAnId extends Base {
        GeneratesAnId(DataSource db) {
            super(db);
        }

        @Override
        public void pay(int amount) {
            String order = UUID.randomUUID().toString();
            String customer = "customer-4711000042";
            String item = amount == 1 ? order : customer;
            List<String> keys = List.of(order, customer);
            step("order", () -> effects.add("order " + keys.size()));
            if (runs.incrementAndGet() == 1) {
                throw new OngoingException();
            }
            step("item", () -> effects.add("item " + item.length()));
        }
    }

    static class ReadsAChangedSetting extends Base {
        ReadsAChangedSetting(DataSource db) {
            super(db);
        }

        @Override
        public void pay(int amount) {
            long fee = 10L + runs.get();
            step("debit", () -> effects.add("debit " + fee));
            if (runs.incrementAndGet() == 1) {
                throw new OngoingException();
            }
            step("credit", () -> effects.add("credit " + fee));
        }
    }

    @Test
    void twoStepsDoNotBookDifferentValuesOfOneAmount() {
        assertThat(deliver(ReadsAChangedSetting.class, 1, Operation.ACTION, "debit 10")).asString()
                .contains("shares an id or number");
    }

    /** Returns the last response. */
    private static Answer deliver(Class<? extends Base> workflow, int amount, Operation second, String... effects) {
        AtomicReference<Answer> last = new AtomicReference<>();
        Banks.with(workflow).withPropertyValues("holdfast.branches.payment.fence=steps").run(context -> {
            for (Operation operation : List.of(Operation.ACTION, second)) {
                last.set(Objects.requireNonNull(context.getBean(ClientRuntime.class).participant("payment"))
                        .call(new BranchRequest("order", "payment.1", operation, "branch:payment",
                                Payloads.write(amount), Duration.ofSeconds(20))));
            }
            Base target = (Base) AdviceChain.singletonTarget(context.getBean(workflow));
            assertThat(target.effects).containsExactly(effects);
        });
        return Objects.requireNonNull(last.get());
    }

    @Test
    void anUndoFailsIfAFieldThatItReadsDiffers() {
        assertThat(deliver(RestoresAStatus.class, 1, Operation.COMPENSATE, "paid")).asString()
                .contains("has different values");
        assertThat(deliver(CapturesAVariable.class, 1, Operation.COMPENSATE, "paid")).asString()
                .contains("has different values");
        assertThat(deliver(UndoesByTheId.class, 1, Operation.COMPENSATE, "was new", "undo 7"))
                .isInstanceOf(Answer.Done.class);
    }

    @ParameterizedTest
    @ValueSource(classes = {SavesBesideAnUndoThatLoads.class, PassesAnOrderToAMapper.class,
            RestoresDatesInABatch.class})
    void soDoesOneThatWritesAWholeObject(Class<? extends Base> workflow) {
        assertThat(deliver(workflow, 1, Operation.COMPENSATE, "paid")).asString().contains("has different values");
    }

    @Test
    void orOneThatReadsItThroughAnotherObject() {
        assertThat(deliver(KeepsAnIdInAContext.class, 1, Operation.COMPENSATE, "paid")).asString()
                .contains("has different values");
        assertThat(deliver(KeepsAnIdInAContext.class, 2, Operation.COMPENSATE, "paid", "undo tea"))
                .isInstanceOf(Answer.Done.class);
    }

    @Test
    void anUndoFailsIfTheConditionsOfItsWrapperDiffer() {
        assertThat(deliver(CapturesAWrapper.class, 1, Operation.COMPENSATE, "paid false")).asString()
                .contains("has different values");
        assertThat(deliver(CapturesAWrapper.class, 2, Operation.COMPENSATE, "paid false", "undo false"))
                .isInstanceOf(Answer.Done.class);
    }

    @Test
    void aStepFailsIfItSharesAnIdThatDiffers() {
        assertThat(deliver(GeneratesAnId.class, 1, Operation.ACTION, "order 2")).asString().contains("shares an id");
        assertThat(deliver(GeneratesAnId.class, 2, Operation.ACTION, "order 2", "item 19"))
                .isInstanceOf(Answer.Done.class);
    }

    @Test
    void theLastOpenItemCannotTakeTheRecordOfAnother() {
        assertThat(deliver(LoopsOverOpenItems.class, 1, Operation.ACTION, "tea")).asString().contains("the last step");
    }

    @Test
    void neitherCanAnItemOfANumberedLoop() {
        assertThat(deliver(NumbersOpenItems.class, 1, Operation.ACTION, "tea")).asString().contains("the loop around");
    }

    @Test
    void aStepIsNotRecordedBeforeItsCoroutineHasRun() {
        assertThat(deliver(LaunchesInItsOwnScope.class, 1, Operation.ACTION)).asString().contains("BlockingCoroutine");
    }

    @Test
    void aCacheDoesNotHideThatAStepHasChangedAnEntityOfItsRun() {
        assertThat(deliver(CachesItsEntity.class, 1, Operation.ACTION)).asString().contains("(Draft)");
    }
}
