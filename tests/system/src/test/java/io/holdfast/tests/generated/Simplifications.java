package io.holdfast.tests.generated;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The programs that are one step simpler than a given one, the largest steps first. */
final class Simplifications {

    private Simplifications() {
    }

    static List<Program> of(Program program) {
        Stream<Transaction> hoisted = program.calls().flatMap(call -> call.scripts().values().stream())
                .flatMap(Script::transactions);
        return Stream.concat(Stream.concat(hoisted, of(program.root())).map(program::with), ofLocal(program))
                .sorted(Comparator.comparingInt(simpler -> ProgramText.of(simpler).length())).toList();
    }

    private static Stream<Program> ofLocal(Program program) {
        LocalTransaction local = program.local();
        return local == null
                ? Stream.empty()
                : Stream.of(program.within(null),
                        program.within(new LocalTransaction(local.scope(), LocalTransaction.Event.NONE)))
                        .filter(other -> !other.equals(program));
    }

    private static Stream<Transaction> of(Transaction whole) {
        Stream<Transaction> plainer = Stream.of(
                new Transaction(whole.id(), whole.style(), Transaction.Ending.RETURNS, whole.mutatesPayload(),
                        whole.losesResponse(), whole.calls()),
                new Transaction(whole.id(), whole.style(), whole.ending(), false, whole.losesResponse(), whole.calls()),
                new Transaction(whole.id(), whole.style(), whole.ending(), whole.mutatesPayload(), false,
                        whole.calls()));
        return Stream.concat(ofAll(whole.calls()).map(whole::with), plainer.filter(other -> !other.equals(whole)));
    }

    private static Stream<List<Call>> ofAll(List<Call> calls) {
        List<List<Call>> simpler = new ArrayList<>();
        for (int i = 0; i < calls.size(); i++) {
            if (calls.size() > 1) {
                List<Call> fewer = new ArrayList<>(calls);
                fewer.remove(i);
                simpler.add(fewer);
            }
            for (Call replacement : of(calls.get(i))) {
                List<Call> changed = new ArrayList<>(calls);
                changed.set(i, replacement);
                simpler.add(changed);
            }
        }
        return simpler.stream();
    }

    private static List<Call> of(Call call) {
        List<Call> simpler = new ArrayList<>();
        ofAll(call.steps()).forEach(steps -> simpler
                .add(new Call(call.id(), call.service(), call.kind(), call.route(), call.scripts(), steps)));
        if (call.route() != Call.Route.DIRECT) {
            simpler.add(
                    new Call(call.id(), call.service(), call.kind(), Call.Route.DIRECT, call.scripts(), call.steps()));
        }
        call.scripts().forEach(
                (operation, script) -> of(script).forEach(plainer -> simpler.add(call.with(operation, plainer))));
        return simpler;
    }

    private static Stream<Script> of(Script script) {
        Stream<Script> plainer = Stream.of(Script.PLAIN, new Script(script.behaviour(), script.fault(), null),
                new Script(Script.Behaviour.NONE, script.fault(), script.nested()),
                new Script(script.behaviour(), Script.Fault.NONE, script.nested()));
        Stream<Script> inside = script.transactions().flatMap(Simplifications::of)
                .map(nested -> new Script(script.behaviour(), script.fault(), nested));
        return Stream.concat(plainer.distinct().filter(other -> !other.equals(script)), inside);
    }
}
