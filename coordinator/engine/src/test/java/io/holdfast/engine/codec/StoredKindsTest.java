package io.holdfast.engine.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.core.Attributes;
import io.holdfast.core.Attributes.Header;
import io.holdfast.core.Attributes.Label;
import io.holdfast.core.Branch;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.Callback;
import io.holdfast.core.Command;
import io.holdfast.core.Hold;
import io.holdfast.core.KindTerms;
import io.holdfast.core.SagaOrder;
import io.holdfast.core.Transaction;
import io.holdfast.core.TransactionSpec;
import io.holdfast.core.Unfinished;
import io.holdfast.core.WorkflowState;
import io.holdfast.core.WorkflowStep;
import io.holdfast.core.WorkflowStep.Phase;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The stored form of kinds under rules 5 and under earlier rules. The bytes and names in this test must never change. */
class StoredKindsTest {

    private static final Callback OWNER = new Callback("http://o", 300);

    @Test
    void typedFieldsKeepTheirBytes() throws InvalidProtocolBufferException {
        assertGolden("12110a01671001180142030a0162b201020803", KindTerms.XA, null);
        assertGolden("12200a01671001180142030a0162b201110801120d0a08687474703a2f2f6f10ac02",
                new KindTerms.PreparedTcc(OWNER), null);
        assertGolden(
                "122f0a01671001180142030a0162b201200804120d0a08687474703a2f2f6f10ac0218d00f21070000000000000028a846",
                new KindTerms.Message(OWNER, 2_000, 7, 9_000), null);
        assertGolden("122e0a016710011801420d0a016272080a02303110041801b201150805120d0a08687474703a2f2f6f10ac0232023432",
                new KindTerms.Workflow(OWNER, "42"), new WorkflowStep("01", Phase.ROLLBACK, true));
    }

    @Test
    void reverseOrderAndBranchOfAnEarlierRunKeepTheirBytes() throws InvalidProtocolBufferException {
        Branch branch = new Branch("b", "", "", 0, 0, Branch.OF_EARLIER_RUN, Branch.Progress.IDLE, Branch.Progress.IDLE,
                false, "", 0, 0);
        TransactionSpec terms = new TransactionSpec("g", Mode.TCC, 1, 1, 0, 0, CallPolicy.NATIVE, SagaOrder.REVERSE,
                Attributes.NONE);
        Transaction written = new Transaction(terms, State.TRYING, List.of(branch), "", 1, 1, 0, 1, 0, "", "",
                List.of(), 0, Hold.NONE, WorkflowState.NONE);

        assertThat(encode(written)).contains("0408011801", "0a01627801");
        assertThat(decode(encode(written))).isEqualTo(written);
    }

    @Test
    void earlierBeginGetsTheKindOfItsProtocol() throws InvalidProtocolBufferException {
        assertThat(logged("dtm-http")).isEqualTo(KindTerms.TCC);
        assertThat(logged("dtm-xa")).isEqualTo(KindTerms.XA);
        assertThat(logged("dtm-msg")).isEqualTo(new KindTerms.Message(OWNER, 2_000, 0, 0));
        assertThat(logged("dtm-workflow")).isEqualTo(new KindTerms.Workflow(OWNER, ""));
    }

    @Test
    void earlierMessageKeepsItsDueTimeAndAnnotations() throws InvalidProtocolBufferException {
        Header own = new Header("x-shop", "1");
        Attributes attributes = earlier("dtm-msg", own, new Header("holdfast-due", "9000"));
        TransactionSpec terms = stored(attributes).terms();
        assertThat(terms.kindTerms()).isEqualTo(new KindTerms.Message(OWNER, 2_000, 0, 9_000));
        assertThat(terms.attributes()).isEqualTo(attributes);
        assertThat(terms.callHeaders()).containsExactly(own);
    }

    @Test
    void earlierWorkflowKeepsItsResultAndSteps() throws InvalidProtocolBufferException {
        Transaction workflow = stored(earlier("dtm-workflow", new Header("holdfast-result", "42")), "01-action-succeed",
                "a-commit-business-failed", "-commit-succeed", "01-rollback-succeed");
        assertThat(workflow.terms().kindTerms()).isEqualTo(new KindTerms.Workflow(OWNER, "42"));
        assertThat(workflow.branches()).extracting(Branch::step).containsExactly(
                new WorkflowStep("01", Phase.ACTION, true),
                new WorkflowStep("a-commit", Phase.BUSINESS, false), new WorkflowStep("", Phase.COMMIT, true),
                new WorkflowStep("01", Phase.ROLLBACK, true));
    }

    @Test
    void branchOfAnotherKindIsNotAStep() throws InvalidProtocolBufferException {
        assertThat(stored(earlier("dtm-xa"), "01-action-succeed").branches().getFirst().step()).isNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"delay":2}                   | 2000
            {"delay":2147483647}          | 2147483647000
            {"a":{"delay":9},"delay":2}   | 2000
            {"a":[{"delay":9}]}           | 0
            {"delay":"2"}                 | 0
            {"delay":2                    | 0
            {"delay":2} {}                | 0
            [2]                           | 0
            ''                            | 0
            """)
    void earlierDelayIsATopLevelNumberOfSeconds(String customData, long millis) {
        assertThat(LegacyDelay.millis(customData)).isEqualTo(millis);
    }

    private static void assertGolden(String hex, KindTerms terms, @Nullable WorkflowStep step)
            throws InvalidProtocolBufferException {
        Transaction read = decode(hex);
        assertThat(read.terms().kindTerms()).isEqualTo(terms);
        assertThat(read.branches().getFirst().step()).isEqualTo(step);
        assertThat(encode(read)).isEqualTo(hex);
    }

    private static Attributes earlier(String wire, Header... headers) {
        return new Attributes(wire, "", "", "{\"delay\":2}", List.of(headers), false,
                List.of(new Label("query_prepared", "http://o"), new Label("check_after_millis", "300")));
    }

    /** A plain TCC is written without typed fields, like every record of an earlier release. */
    private static KindTerms logged(String wire) throws InvalidProtocolBufferException {
        byte[] begin = CommandEncoder.encode(
                new Command.Begin("g", Mode.TCC, 0, CallPolicy.NATIVE, SagaOrder.SEQUENTIAL, earlier(wire), List.of()));
        return ((Command.Begin) new EntryReader().read(1, new EntryWriter().write(1, 2, List.of(begin))).commands()
                .getFirst()).kindTerms();
    }

    private static Transaction stored(Attributes attributes, String... branchIds)
            throws InvalidProtocolBufferException {
        List<Branch> branches = Stream.of(branchIds).map(id -> new Branch(id, "", "", 0, 0, Branch.NO_RESULT,
                Branch.Progress.DONE, Branch.Progress.DONE, false, "", 0, 0)).toList();
        TransactionSpec terms = new TransactionSpec("g", Mode.TCC, 1, 1, 0, 0, CallPolicy.NATIVE, SagaOrder.SEQUENTIAL,
                attributes);
        return decode(
                encode(new Transaction(terms, State.CONFIRMING, branches, "", 1, 1, 0, 1, 0, "", "", List.of(), 0,
                        Hold.NONE, WorkflowState.NONE)));
    }

    private static String encode(Transaction transaction) {
        return HexFormat.of().formatHex(StoredEncoder.unfinished(new Unfinished(transaction, 0)));
    }

    private static Transaction decode(String hex) throws InvalidProtocolBufferException {
        byte[] bytes = HexFormat.of().parseHex(hex);
        return new StoredDecoder().unfinished(bytes, 0, bytes.length).transaction();
    }
}
