package io.holdfast.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.api.Operation;
import io.holdfast.api.State;
import io.holdfast.client.internal.link.Answer;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.link.NewBranch;
import io.holdfast.client.internal.link.NewTransaction;
import io.holdfast.client.internal.link.Participant;
import io.holdfast.client.internal.link.RefusedException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EmbeddedBindingTest {

    private static final BranchRequest TRY = new BranchRequest("g", "01", Operation.TRY, "branch:stock", new byte[0],
            Link.ANSWER_LIMIT);

    private final TestLink link = TestLink.open();
    private final List<String> calls = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() {
        link.close();
    }

    private void offer(String fence, Answer answer) {
        link.offer(new Participant() {
            @Override
            public String branch() {
                return "stock";
            }

            @Override
            public String fence() {
                return fence;
            }

            @Override
            public Answer call(BranchRequest request) {
                calls.add(fence + " " + request.address());
                return answer;
            }
        });
    }

    private boolean begin(boolean isSaga) {
        return link.begin(new NewTransaction("g", isSaga, Duration.ofHours(1), Map.of(),
                List.of(new NewBranch("01", "branch:stock", new byte[0], List.of())), Link.ANSWER_LIMIT)).changed();
    }

    @Test
    void aTryNeedsItsRegistrationAndReceivesTheBoundAddress() {
        offer("a", new Answer.Done(false, null));
        assertThatThrownBy(() -> link.callTry(TRY)).isInstanceOf(RefusedException.class);
        begin(false);

        assertThat(link.bind("g", "01", "branch:stock/x")).isEqualTo("branch:stock/x");
        link.callTry(TRY);

        assertThat(calls).containsExactly("a branch:stock@a/x");
        assertThat(begin(false)).isFalse();
    }

    @Test
    void anActionIsRetriedOnlyInTheDatabaseOfItsFirstAttemptAlsoAfterARestart() {
        offer("a", new Answer.Failed("the response was lost"));
        begin(true);
        link.advance(Duration.ofMillis(1));
        offer("b", new Answer.Done(false, null));

        link.restart();
        link.advance(Duration.ofSeconds(30));

        assertThat(link.state("g")).isEqualTo(State.RUNNING);
        offer("a", new Answer.Done(true, null));
        link.advance(Duration.ofMinutes(10));
        assertThat(link.state("g")).isEqualTo(State.CONFIRMED);
        assertThat(calls).containsOnly("a branch:stock@a");
    }
}
