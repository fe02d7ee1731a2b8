package io.holdfast.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.Mode;
import io.holdfast.check.testing.Mistake;
import io.holdfast.check.testing.Warehouse;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ParticipantCheckTest {

    /** A participant in this process. */
    private static class Model implements Subject {
        private final Warehouse warehouse;

        Model(int free, @Nullable Mistake mistake) {
            warehouse = new Warehouse(free, mistake);
        }

        @Override
        public String name() {
            return "stock";
        }

        @Override
        public Reply deliver(Delivery delivery) {
            return new Reply(warehouse.call(delivery.gid(), delivery.branchId(), delivery.operation().wireName(),
                    delivery.isToBeRejected(), switch (delivery.manner()) {
                        case HEARD -> Warehouse.End.ANSWERED;
                        case UNHEARD -> Warehouse.End.UNHEARD;
                        case CRASHED -> Warehouse.End.CRASHED;
                    }), "");
        }

        @Override
        public Amounts amounts() {
            return Amounts.of(warehouse.amounts());
        }

        @Override
        public Set<Manner> manners() {
            return EnumSet.allOf(Manner.class);
        }

        @Override
        public boolean canBeRejected() {
            return true;
        }
    }

    private static Report check(int free, @Nullable Mistake mistake, Mode mode) throws Exception {
        return check(new Model(free, mistake), mode, "free + held + sold = " + free);
    }

    private static Report check(Subject subject, Mode mode, String invariant) throws Exception {
        return new ParticipantCheck(subject, mode, Invariant.parse(invariant)).run();
    }

    @ParameterizedTest
    @CsvSource({"1,TCC", "4,TCC", "5,TCC", "200,TCC", "1,SAGA", "5,SAGA"})
    void aCorrectParticipantKeepsEveryRule(int free, Mode mode) throws Exception {
        Report report = check(free, null, mode);

        assertThat(report.isKept()).as("%s", report).isTrue();
        assertThat(report.sequences()).isGreaterThan(200);
    }

    @ParameterizedTest
    @EnumSource(Mistake.class)
    void eachMistakeBreaksItsRuleAndNoOther(Mistake mistake) throws Exception {
        Report report = check(5, mistake, Mode.TCC);

        assertThat(report.findings()).as("%s", report).extracting(Finding::rule).containsExactly(mistake.rule());
    }

    @ParameterizedTest
    @EnumSource(value = Mistake.class, names = {"CANCEL_DOES_NOTHING", "TRY_HOLDS_EACH_TIME",
            "CANCEL_WITHOUT_TRY_FAILS", "LATE_TRY_HOLDS", "TWO_AT_ONCE_BOTH_ACT", "CANCEL_AFTER_REJECTED_TRY_RELEASES",
            "MARK_IS_KEPT_AFTER_THE_ANSWER", "MARK_HAS_NO_BRANCH"})
    void theSameIsFoundInASaga(Mistake mistake) throws Exception {
        Report report = check(500, mistake, Mode.SAGA);

        assertThat(report.findings()).as("%s", report).extracting(Finding::rule).containsExactly(mistake.rule());
        assertThat(report.toString()).startsWith("stock: 1 of 10 rules violated\n").doesNotContain("Try", "Cancel");
    }

    @Test
    void allRulesPassOnlyIfNothingWasSkipped() throws Exception {
        assertThat(check(200, null, Mode.TCC).toString()).startsWith("stock: all 12 rules passed in ");
        assertThat(new ParticipantCheck(new Model(200, null), Mode.TCC, null).run().toString())
                .startsWith("stock: no violations in ").contains("some checks were skipped\nNot checked: R12");
    }

    @Test
    void theReportShowsTheShortestCallsAndWhatIsWrong() throws Exception {
        assertThat(check(5, Mistake.LATE_TRY_HOLDS, Mode.TCC).toString()).startsWith("""
                stock: 1 of 12 rules violated
                R7  Try after Cancel is rejected and reserves nothing
                    1 Cancel -> 200   free 5  held 0  sold 0
                    2 Try    -> 200   free 4  held 1  sold 0    expected 409, free 5, held 0
                    No call will ever release this reservation. Record the Cancel: docs/guides/participants.md#the-fence
                """);
    }

    @Test
    void aParticipantThatIsNotReadyIsNotJudged() {
        assertThatThrownBy(() -> check(new Model(0, null), Mode.TCC, "free = 0"))
                .isInstanceOf(NotCheckableException.class).hasMessageContaining("the first Try was rejected: 409");
        assertThatThrownBy(() -> check(new Model(5, null), Mode.TCC, "free = 6"))
                .isInstanceOf(NotCheckableException.class).hasMessageContaining("does not hold before the first call");
        assertThatThrownBy(() -> check(new Model(5, null), Mode.TCC, "fre = 5"))
                .isInstanceOf(NotCheckableException.class).hasMessageContaining("watched: free, held, sold");
        AtomicLong clock = new AtomicLong();
        assertThatThrownBy(() -> check(new Model(5, null) {
            @Override
            public Amounts amounts() {
                return Amounts.of(clock.incrementAndGet());
            }
        }, Mode.TCC, "amount > 0")).isInstanceOf(NotCheckableException.class).hasMessageContaining("without a call");
        assertThatThrownBy(() -> check(new Model(5, null) {
            @Override
            public Amounts amounts() {
                return Amounts.of(7);
            }
        }, Mode.TCC, "amount > 0")).isInstanceOf(NotCheckableException.class)
                .hasMessageContaining("no call changes any of the watched amounts: amount");
    }
}
