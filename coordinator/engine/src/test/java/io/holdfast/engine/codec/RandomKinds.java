package io.holdfast.engine.codec;

import io.holdfast.api.Mode;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Callback;
import io.holdfast.core.KindTerms;
import io.holdfast.core.WorkflowStep;
import java.util.Random;
import java.util.function.Supplier;

/** Kind terms, callbacks and workflow steps, which commands and stored transactions share. */
record RandomKinds(Random random, Supplier<String> texts) {

    KindTerms terms(Mode mode) {
        return switch (random.nextInt(8)) {
            case 0 -> new KindTerms.Plain(TransactionKind.values()[random.nextInt(TransactionKind.values().length)]);
            case 1 -> new KindTerms.PreparedTcc(callback());
            case 2 -> new KindTerms.Message(callback(), millis(), random.nextLong(), millis());
            case 3 -> new KindTerms.Workflow(callback(), texts.get());
            default -> KindTerms.of(mode);
        };
    }

    Callback callback() {
        return new Callback(texts.get(), millis());
    }

    WorkflowStep step() {
        WorkflowStep.Phase[] phases = WorkflowStep.Phase.values();
        return new WorkflowStep(texts.get(), phases[random.nextInt(phases.length)], random.nextBoolean());
    }

    long millis() {
        return random.nextInt(3) == 0 ? 0 : random.nextLong(1L << random.nextInt(48));
    }
}
