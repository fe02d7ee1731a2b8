package io.holdfast.spring;

import io.holdfast.client.Workflow;
import io.holdfast.spring.ReachableCode.Call;
import io.holdfast.spring.ReachableCode.Locked;
import java.lang.reflect.Method;
import java.util.List;

/**
 * Check P13 at start-up: an operation reads and writes under a lock outside the database. The fence commits after the method has released
 * it, so the next holder reads the old value.
 */
final class ReleasedLockCheck {

    static final String CODE = "P13";

    private ReleasedLockCheck() {
    }

    /** @throws WrongSetupException for the first such lock */
    static void verify(ParticipantDefinition definition, ReachableCode code, Method operation) {
        if (!DeclarationChecks.isOn(definition.beans(), CODE)) {
            return;
        }
        IndependentCode independent = new IndependentCode(code, operation);
        for (Locked section : code.criticalSectionsOf(operation)) {
            verify(definition, independent, section.path(), section.calls());
            if (section.calls().stream().anyMatch(call -> Handoff.isFunction(call.type().getName()))) {
                // A helper such as withLock(key, () -> ...).
                code.lambdasOf(operation).stream()
                        .filter(lambdas -> lambdas.task().callee().name().equals(section.method()))
                        .forEach(lambdas -> verify(definition, independent, lambdas.path(), lambdas.calls().get()));
            }
        }
    }

    private static void verify(ParticipantDefinition definition, IndependentCode independent, String path,
            List<Call> calls) {
        // A step commits before it returns.
        if (calls.stream().noneMatch(call -> call.type() == Workflow.class) && readsAndWrites(calls)
                && !(IndependentCode.hasBlock(calls)
                        && independent.hasInBlock(ReleasedLockCheck::readsAndWrites))) {
            throw new WrongSetupException("[holdfast " + CODE + "] Branch " + definition.branch() + ": " + path
                    + " reads and writes under a monitor or lock. It is released before the fence commits, so"
                    + " concurrent calls would overwrite each other.",
                    "Remove it, and use select ... for update, @Version or a single conditional update. If one of"
                            + " them already protects the rows:\n\n" + DeclarationChecks.SETTING + "=" + CODE);
        }
    }

    private static boolean readsAndWrites(List<Call> calls) {
        return calls.stream().anyMatch(WritingCalls::isQuery)
                && calls.stream().anyMatch(call -> WritingCalls.includes(call) || WritingCalls.changesEntity(call));
    }
}
