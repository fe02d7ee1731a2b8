package io.holdfast.engine.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Operation;
import io.holdfast.core.CallSummary;
import io.holdfast.core.Command;
import io.holdfast.core.Transaction;
import io.holdfast.engine.CallHistory;
import io.holdfast.engine.CallHistory.Trend;
import io.holdfast.engine.Participants.Result;
import io.holdfast.engine.Participants.Trouble;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CallRecorderTest {

    private static final String HOST = "p:1";

    private final Bench bench = new Bench();
    private int gids;

    private Transaction owe(String gid) {
        return bench.owe(HOST, gid, Operation.CONFIRM).transaction();
    }

    private CallHistory.Attempts attempts(Transaction transaction) {
        return bench.dispatcher.recorder().attempts(transaction);
    }

    private CallHistory.Participant participant() {
        return bench.dispatcher.participants().participants().getFirst();
    }

    private Trend load(int seconds, int everyMillis, int latencyMillis) {
        bench.host(HOST, latencyMillis, Bench.OK);
        for (int i = 0; i < seconds * 1_000 / everyMillis; i++) {
            owe("g" + gids++);
            bench.run(everyMillis);
        }
        return participant().traffic().trend();
    }

    @Test
    void recordsEachSentAttemptWithoutCredentials() {
        List<Result> results = List.of(new Result.HandedBack(),
                new Result.Unknown(Trouble.UNEXPECTED_ANSWER, "http://u:secret@h"), Bench.ONGOING, Bench.OK);
        bench.host(HOST, (call, number) -> new Bench.Answer(10L * number, results.get(number - 1)));
        Transaction transaction = owe("g");
        bench.run(60_000);
        assertThat(attempts(transaction).attempts())
                .map(a -> a.number() + " " + a.tookMillis() + " " + a.result() + " " + a.error())
                .containsExactly("1 20 UNEXPECTED_ANSWER http://u:***@h", "2 30 ONGOING ", "3 40 SUCCESS ");
        assertThat(attempts(transaction).complete()).isTrue();
    }

    @Test
    void answerSummarizesItsAttempts() {
        bench.rulesVersion = CallSummary.SINCE_VERSION;
        long start = bench.clock.wallMillis();
        bench.host(HOST, (call, number) -> new Bench.Answer(10L * number, number < 3 ? Bench.HUNG : Bench.OK));
        owe("g");
        bench.run(60_000);
        assertThat(bench.proposed(Command.Answered.class).getFirst().summary())
                .isEqualTo(new CallSummary(3, start, 30));
    }

    @Test
    void keepsTheLastTwentyAttempts() {
        bench.host(HOST, (call, number) -> new Bench.Answer(1, number < 25 ? Bench.ONGOING : Bench.OK));
        Transaction transaction = owe("g");
        bench.run(600_000);
        assertThat(attempts(transaction).attempts()).map(CallHistory.Attempt::number).hasSize(20).startsWith(6)
                .endsWith(25);
        assertThat(attempts(transaction).complete()).isFalse();
    }

    @Test
    void evictedTransactionsAreReportedAsIncomplete() {
        AttemptLog log = new AttemptLog();
        CallHistory.Attempt oneMebibyte = new CallHistory.Attempt("01", Operation.CONFIRM, 1, 1, 1,
                CallHistory.AttemptResult.FAILURE, "x".repeat(1 << 19));
        List<Transaction> all = IntStream.range(0, 32).mapToObj(i -> owe("g" + i)).toList();
        all.forEach(transaction -> log.add(transaction, 0, oneMebibyte));
        assertThat(log.of(all.getFirst(), 0)).isEqualTo(new CallHistory.Attempts(0, false, List.of()));
        assertThat(log.of(all.get(1), 0).complete()).isTrue();
        log.add(all.getFirst(), 0, oneMebibyte);
        assertThat(log.of(all.getFirst(), 0).complete()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"10,100,100,5", "120,20,800,20", "60,15000,15000,20", "4000,1000,1000,20", "120,500,500,2000"})
    void detectsASlowdownAndItsEnd(int healthySeconds, int everyMillis, int slowEveryMillis, int latencyMillis) {
        assertThat(load(healthySeconds, everyMillis, latencyMillis)).isNotEqualTo(Trend.SLOWER);
        assertThat(load(65, slowEveryMillis, latencyMillis + 800)).isEqualTo(Trend.SLOWER);
        assertThat(load(600, slowEveryMillis, latencyMillis + 800)).isEqualTo(Trend.SLOWER);
        assertThat(load(65, everyMillis, latencyMillis)).isEqualTo(Trend.NORMAL);
    }

    @Test
    void aBriefStallIsNotASlowdown() {
        load(120, 200, 10);
        assertThat(load(10, 200, 2_000)).isEqualTo(Trend.NORMAL);
    }

    @Test
    void fastErrorsAreNotABaseline() {
        bench.host(HOST, 1, Bench.STATUS_500);
        owe("failing");
        bench.run(30_000);
        assertThat(load(120, 1_000, 900)).isEqualTo(Trend.NORMAL);
    }

    @Test
    void historyAgesAndExpires() {
        load(5, 1_000, 812);
        bench.run(120_000);
        assertThat(participant().traffic().trend()).isEqualTo(Trend.UNKNOWN);
        assertThat(participant().traffic().minutes()).map(CallHistory.Minute::calls).hasSize(60).endsWith(0, 5, 0, 0);
        assertThat(Objects.requireNonNull(participant().traffic().baseline()).p95Millis()).isBetween(770, 812);
        bench.run(3_600_000);
        assertThat(bench.dispatcher.participants().participants()).isEmpty();
    }

    @Test
    void reportsBreakerAndBacklogUntilTheParticipantRecovers() {
        bench.host(HOST, 1, Bench.DEAD);
        IntStream.range(0, 30).forEach(i -> owe("acme:" + i));
        bench.run(5_000);
        assertThat(participant().target() + " " + participant().partition()).isEqualTo("p:1 acme");
        assertThat(participant().breaker()).isNotNull();
        assertThat(participant().backlog().calls()).isEqualTo(30);
        bench.host(HOST, 1, Bench.OK);
        bench.run(60_000);
        assertThat(participant().breaker()).isNull();
        assertThat(participant().backlog().calls()).isZero();
        assertThat(participant().traffic().failingSinceWallMillis()).isZero();
    }

    @Test
    void tooManyParticipantsAreReportedAsIncomplete() {
        for (int i = 0; i <= CallRecorder.MAX_PARTICIPANTS; i++) {
            bench.host("p:" + i, 1, Bench.OK);
            bench.owe("p:" + i, "g" + i, Operation.CONFIRM);
        }
        assertThat(bench.dispatcher.participants().complete()).isFalse();
        bench.run(1_000);
        assertThat(bench.dispatcher.participants().participants()).hasSize(CallRecorder.MAX_PARTICIPANTS);
        assertThat(bench.dispatcher.participants().complete()).isFalse();
    }
}
