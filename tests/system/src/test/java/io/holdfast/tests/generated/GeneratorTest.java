package io.holdfast.tests.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.api.Decision;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A search that generated too little, or accepted everything, would pass silently. */
class GeneratorTest {

    private static final List<Program> PROGRAMS = LongStream.rangeClosed(1, GeneratedApplicationsIT.PROGRAMS)
            .mapToObj(Generator::program).toList();

    @Test
    void aSeedGivesTheSameProgramAgain() {
        assertThat(PROGRAMS).allSatisfy(program -> assertThat(Generator.program(program.seed())).isEqualTo(program));
    }

    @Test
    void theDefaultRunHasEveryBranchBehaviourAndFault() {
        List<Call> calls = PROGRAMS.stream().flatMap(Program::calls).toList();
        List<Script> scripts = calls.stream().flatMap(call -> call.scripts().values().stream()).toList();

        assertThat(calls.stream().map(call -> List.of(call.service(), call.kind())).distinct())
                .hasSize(Service.values().length * Kind.values().length);
        assertThat(calls.stream().map(Call::route)).contains(Call.Route.values());
        assertThat(scripts.stream().map(Script::behaviour)).contains(Script.Behaviour.values());
        assertThat(scripts.stream().map(Script::fault)).contains(Script.Fault.values());
        assertThat(PROGRAMS.stream().map(program -> program.root().ending())).contains(Transaction.Ending.values());
    }

    @Test
    void theDefaultRunHasEveryLocalTransaction() {
        List<LocalTransaction> locals = PROGRAMS.stream().map(Program::local).filter(Objects::nonNull).toList();

        assertThat(locals.stream().map(LocalTransaction::scope)).contains(LocalTransaction.Scope.values());
        assertThat(locals.stream().map(LocalTransaction::event)).contains(LocalTransaction.Event.values());
    }

    @Test
    void everySimplificationIsShorter() {
        assertThat(PROGRAMS).allSatisfy(program -> assertThat(Simplifications.of(program))
                .allMatch(simpler -> ProgramText.of(simpler).length() < ProgramText.of(program).length()));
    }

    @Test
    void theModelAcceptsNeitherAnEmptyConfirmNorANeedlessCancel() {
        Call call = new Call(2, Service.PLAIN, Kind.TCC_LOCAL, Call.Route.DIRECT, Map.of(), List.of());
        Transaction tcc = new Transaction(1, Transaction.Style.TCC, Transaction.Ending.RETURNS, false, false,
                List.of(call));
        Ledger.Contents empty = new Ledger.Contents(Map.of());

        try (Run run = Run.open(new Program(1, Service.PLAIN, null, tcc, null))) {
            run.began(tcc, "gid");

            assertThat(Model.check(run, Dbms.POSTGRESQL, empty, gid -> Decision.CONFIRM).map(Mismatch::type))
                    .contains(Mismatch.Type.WRONG_DATA);
            assertThat(Model.check(run, Dbms.POSTGRESQL, empty, gid -> Decision.CANCEL).map(Mismatch::type))
                    .contains(Mismatch.Type.NEEDLESS_CANCEL);
        }
    }
}
