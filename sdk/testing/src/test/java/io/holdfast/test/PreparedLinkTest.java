package io.holdfast.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.internal.link.Answer;
import io.holdfast.client.internal.link.BranchRequest;
import io.holdfast.client.internal.link.Link;
import io.holdfast.client.internal.link.NewBranch;
import io.holdfast.client.internal.link.NewTransaction;
import io.holdfast.client.internal.link.Participant;
import io.holdfast.client.internal.link.Preparation;
import io.holdfast.client.internal.link.RefusedException;
import io.holdfast.client.internal.link.TraceContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PreparedLinkTest {

    private static final Duration DEADLINE = Duration.ofSeconds(3);
    private static final Answer DONE = new Answer.Done(false, null);

    private final TestLink link = TestLink.open();
    private final List<String> calls = new CopyOnWriteArrayList<>();

    private record Fixed(String branch, String fence, Answer answer, List<String> calls) implements Participant {
        @Override
        public Answer call(BranchRequest request) {
            calls.add(request.operation() + " " + request.branchId() + " " + request.payload().length);
            return answer;
        }
    }

    @BeforeEach
    void begin() {
        link.offer(new Fixed("stock", "", DONE, calls));
        link.begin(new NewTransaction("g", false, DEADLINE, Map.of(),
                List.of(new NewBranch("2.1", "branch:stock", new byte[1], List.of())), Link.ANSWER_LIMIT));
    }

    @AfterEach
    void close() {
        link.close();
    }

    private boolean prepare(String... givenUp) {
        return link.prepare("g", new Preparation("branch:holdfast-commit@a/db", Duration.ofSeconds(2),
                Map.of("2.1", new byte[7]), List.of(givenUp), Link.ANSWER_LIMIT, TraceContext.NONE)).changed();
    }

    private void offerCheck(String fence, Answer answer) {
        link.offer(new Fixed("holdfast-commit", fence, answer, calls));
    }

    @Test
    void checkConfirmsWithTheTryResultAfterARestart() {
        offerCheck("a", DONE);
        assertThat(prepare()).isTrue();
        assertThat(prepare()).isFalse();
        link.restart();
        assertThat(calls).isEmpty();
        link.settle();
        assertThat(calls).containsExactly("ACTION commit 0", "CONFIRM 2.1 7");
    }

    @Test
    void onlyADefiniteAnswerOfTheOwnersDatabaseDecides() {
        prepare();
        assertStaysPrepared();
        offerCheck("other", DONE);
        assertStaysPrepared();
        offerCheck("a", new Answer.Failed("down"));
        assertStaysPrepared();
        offerCheck("a", new Answer.Ongoing(null));
        assertStaysPrepared();
        offerCheck("a", new Answer.Rejected("rolled_back", "no marker"));
        link.settle();
        assertThat(calls).endsWith("CANCEL 2.1 1");
        assertThatThrownBy(this::prepare).isInstanceOf(RefusedException.class);
    }

    private void assertStaysPrepared() {
        link.advance(Duration.ofMinutes(5));
        assertThat(link.find("g").isPrepared()).isTrue();
    }

    @Test
    void givenUpRequestAndExpiredDeadlineAreRefused() {
        assertThatThrownBy(() -> prepare("2")).hasMessageContaining("request 2 to another service");
        link.advance(DEADLINE.multipliedBy(2));
        assertThatThrownBy(this::prepare).hasMessageContaining("already decided");
    }
}
