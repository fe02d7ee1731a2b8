package io.holdfast.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Decision;
import io.holdfast.api.Mode;
import io.holdfast.core.Transaction;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnfinishedReporterTest {

    private final List<String> events = new ArrayList<>();
    private final UnfinishedListener listener = new UnfinishedListener() {
        @Override
        public void reset(List<Transaction> unfinished) {
            events.add("reset " + unfinished.stream().map(Transaction::gid).toList());
        }

        @Override
        public void began(Transaction transaction) {
            events.add("began " + transaction.gid());
        }

        @Override
        public void finished(Transaction transaction) {
            events.add("finished " + transaction.gid());
        }
    };

    @Test
    void recoveredAndNewTransactionsAreReportedOnceAndBeforeTheReply() throws Exception {
        Rig before = new Rig();
        before.begin("recovered", Mode.TCC);
        before.begin("over", Mode.SAGA, Rig.branch("a"));
        Rig rig = before.restart().run(1_000);
        rig.engine.reportUnfinishedTo(listener);

        rig.ask(rig.engine.submit(Rig.beginning("new", Mode.TCC)).thenApply(reply -> events.add("reply")));
        rig.begin("new", Mode.TCC);
        rig.run(60_000);

        assertThat(events).containsExactly("reset [recovered]", "began new", "reply", "finished recovered",
                "finished new");
    }

    @Test
    void transactionThatBeginsAndFinishesInOneEntryIsNotReported() throws Exception {
        Rig rig = new Rig();
        rig.engine.reportUnfinishedTo(listener);
        var begun = rig.engine.submit(Rig.beginning("short", Mode.TCC));
        rig.submit(Rig.decision("short", Decision.CANCEL));

        assertThat(begun).isCompleted();
        assertThat(events).containsExactly("reset []");
    }
}
