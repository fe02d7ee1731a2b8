package io.holdfast.core;

import static io.holdfast.core.Scenario.GID;
import static io.holdfast.core.Scenario.assertChanged;
import static io.holdfast.core.Scenario.assertRefused;
import static io.holdfast.core.Scenario.assertUnchanged;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.ErrorCode;
import io.holdfast.api.Mode;
import io.holdfast.api.Operation;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class BindTest {

    private static final BranchSpec STOCK = at("01", "branch:stock");

    private final Scenario s = new Scenario();

    private static BranchSpec at(String id, String address) {
        return new BranchSpec(id, address, address, Payload.EMPTY);
    }

    private Reply bind(String address) {
        return s.apply(new Command.Bind(GID, "01", address));
    }

    private void begin(Mode mode, BranchSpec... branches) {
        s.apply(new Command.Activate(Core.VERSION));
        s.begin(mode, branches);
    }

    @Test
    void theFirstValueOfEachPartAppliesToAllOperationsAndSurvivesRestarts() {
        begin(Mode.TCC, STOCK);

        assertChanged(bind("branch:stock@a"));
        assertUnchanged(bind("branch:stock@b/x"));
        assertChanged(bind("branch:stock/y"));
        assertUnchanged(bind("branch:stock@a/z"));
        s.cancel("");

        Branch branch = s.last.owed().getFirst().branch();
        assertThat(List.of(branch.forwardUrl(), branch.backwardUrl())).containsOnly("branch:stock@a/y");
        for (int seed = 0; seed < 20; seed++) {
            SnapshotsAndRestarts.check(s.entries, new Random(seed));
        }
    }

    @Test
    void aRepeatedRegistrationStaysIdempotent() {
        begin(Mode.TCC, STOCK);
        bind("branch:stock@a/x");

        assertUnchanged(s.register(STOCK));
        assertUnchanged(s.register(at("01", "branch:stock@a")));
        assertRefused(s.register(at("01", "branch:stock@b")), ErrorCode.BRANCH_CONFLICT);
    }

    @Test
    void aDecidedTransactionIsNotBound() {
        begin(Mode.TCC, STOCK);
        s.cancel("");

        assertRefused(bind("branch:stock@a"), ErrorCode.WRONG_STATE);
        s.done(0, Operation.CANCEL);
        assertRefused(ArchiveAnswers.to(new Command.Bind(GID, "01", "branch:stock@a"), s.transaction()),
                ErrorCode.WRONG_STATE);
    }

    @Test
    void aRunningActionStaysOwedAndItsNewAddressIsReported() {
        begin(Mode.SAGA, STOCK, at("02", "branch:bank"));

        assertChanged(bind("branch:stock@a"));

        assertThat(s.last.withdrawn()).isEmpty();
        assertThat(s.last.rebound()).containsExactly(s.transaction());
        s.done(0, Operation.ACTION);
        assertRefused(bind("branch:stock@a/late"), ErrorCode.WRONG_STATE);
        s.failed(1, "no");
        assertRefused(s.apply(new Command.Bind(GID, "02", "branch:bank@b")), ErrorCode.WRONG_STATE);
    }

    @Test
    void onlyARegisteredBranchAddressWithThatNameIsBound() {
        begin(Mode.TCC, STOCK, Scenario.branch("02"));

        assertRefused(bind("branch:bank@a"), ErrorCode.INVALID);
        assertRefused(bind("http://p"), ErrorCode.INVALID);
        assertRefused(s.apply(new Command.Bind(GID, "02", "branch:stock@a")), ErrorCode.INVALID);
        assertRefused(s.apply(new Command.Bind(GID, "03", "branch:stock@a")), ErrorCode.INVALID);
        assertRefused(s.apply(new Command.Bind("other", "01", "branch:stock@a")), ErrorCode.NOT_FOUND);
    }

    @Test
    void logsOfOlderRulesAreReplayedUnchangedAndTheirOpenTransactionsCanBeBoundLater() {
        s.apply(new Command.Activate(3));
        s.begin(Mode.TCC, STOCK, at("02", "branch:bank@a"));

        assertRefused(bind("branch:stock@a"), ErrorCode.UNSUPPORTED);
        assertRefused(s.register(at("02", "branch:bank")), ErrorCode.BRANCH_CONFLICT);
        s.apply(new Command.Activate(Core.VERSION));
        assertChanged(bind("branch:stock@a"));
        SnapshotsAndRestarts.check(s.entries, new Random(1));
    }
}
