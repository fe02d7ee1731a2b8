package io.holdfast.tests.generated;

import java.util.Locale;

/** Prints a program as an indented outline. What is ordinary is left out. */
final class ProgramText {

    private final StringBuilder text = new StringBuilder();

    private ProgramText() {
    }

    static String of(Program program) {
        ProgramText outline = new ProgramText();
        outline.line(0, "service " + words(program.caller())
                + (program.tenant() == null ? "" : ", for tenant " + program.tenant()));
        LocalTransaction local = program.local();
        if (local != null) {
            outline.line(1, "database transaction of the " + words(local.scope())
                    + unless(LocalTransaction.Event.NONE, local.event()));
        }
        outline.add(local == null ? 1 : 2, program.root());
        return outline.text.toString();
    }

    static String words(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private void add(int depth, Transaction transaction) {
        line(depth, words(transaction.style()) + " #" + transaction.id()
                + unless(Transaction.Ending.RETURNS, transaction.ending())
                + (transaction.mutatesPayload() ? ", mutates its payloads" : "")
                + (transaction.losesResponse() ? ", loses the coordinator's response" : ""));
        transaction.calls().forEach(call -> add(depth + 1, call));
    }

    private void add(int depth, Call call) {
        line(depth, call.kind() == Kind.STEP
                ? "step #" + call.id()
                : "call #" + call.id() + " of " + Contracts.name(call.service(), call.kind())
                        + unless(Call.Route.DIRECT, call.route()));
        call.scripts().forEach((operation, script) -> {
            if (!script.equals(Script.PLAIN)) {
                line(depth + 1, "in " + words(operation) + unless(Script.Behaviour.NONE, script.behaviour())
                        + unless(Script.Fault.NONE, script.fault()));
            }
            Transaction nested = script.nested();
            if (nested != null) {
                add(depth + 2, nested);
            }
        });
        call.steps().forEach(step -> add(depth + 1, step));
    }

    private static <E extends Enum<E>> String unless(E ordinary, E value) {
        return value == ordinary ? "" : ", " + words(value);
    }

    private void line(int depth, String content) {
        text.append("  ".repeat(depth + 1)).append(content).append('\n');
    }
}
