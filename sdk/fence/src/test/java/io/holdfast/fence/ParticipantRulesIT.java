package io.holdfast.fence;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Mode;
import io.holdfast.check.Amounts;
import io.holdfast.check.Delivery;
import io.holdfast.check.Invariant;
import io.holdfast.check.Manner;
import io.holdfast.check.NotCheckableException;
import io.holdfast.check.ParticipantCheck;
import io.holdfast.check.Reply;
import io.holdfast.check.Report;
import io.holdfast.check.Subject;
import io.holdfast.testkit.fence.FenceVectors.Call;
import io.holdfast.testkit.fence.FenceVectors.Stock;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The library, and the statements and the script of docs/guides/implementing-a-fence.md, keep the rules that {@code check-participant} looks at. */
@Tag("nightly")
class ParticipantRulesIT {

    private static final Stock FIVE = new Stock(5, 0, 0);

    private record Participant(FenceKind kind, Shop shop) implements Subject {
        @Override
        public String name() {
            return kind.name();
        }

        @Override
        public Reply deliver(Delivery delivery) {
            try {
                Call call = new Call(delivery.branchId(), delivery.operation().wireName(), 1, "", 0, FIVE);
                Shop.Answer answer = shop.deliver(delivery.gid(), call);
                return new Reply(answer.status(), answer.result());
            } catch (Exception e) {
                return new Reply(500, e.toString());
            }
        }

        @Override
        public Amounts amounts() throws NotCheckableException {
            try {
                return Amounts.of(shop.stock());
            } catch (Exception e) {
                throw new NotCheckableException("the stock cannot be read: " + e, e);
            }
        }

        @Override
        public Set<Manner> manners() {
            return EnumSet.of(Manner.HEARD, Manner.UNHEARD);
        }
    }

    @ParameterizedTest
    @EnumSource(FenceKind.class)
    void everyFenceKeepsThem(FenceKind kind) throws Exception {
        Shop shop = kind.shop();
        for (Mode mode : Mode.values()) {
            shop.fill(FIVE);
            Report report = new ParticipantCheck(new Participant(kind, shop), mode,
                    Invariant.parse("free + held + sold = 5")).run();
            assertThat(report.isKept()).as("%s %s", mode, report).isTrue();
        }
    }
}
