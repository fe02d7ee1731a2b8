package io.holdfast.engine.codec;

import io.holdfast.api.Mode;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Callback;
import io.holdfast.core.KindTerms;
import io.holdfast.core.LockRequest;
import io.holdfast.core.Payload;
import io.holdfast.core.RecoveryDirection;
import io.holdfast.core.Resource;
import io.holdfast.core.ResourceClient;
import io.holdfast.core.ResourceType;
import io.holdfast.core.WorkflowStep;
import io.holdfast.core.lock.Row;
import io.holdfast.core.lock.RowLocks;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Kind terms, callbacks and workflow steps, which commands and stored transactions share. */
record RandomKinds(Random random, Supplier<String> texts) {

    KindTerms terms(Mode mode) {
        return switch (random.nextInt(8)) {
            case 0 -> new KindTerms.Plain(TransactionKind.values()[random.nextInt(TransactionKind.values().length)]);
            case 1 -> new KindTerms.PreparedTcc(callback());
            case 2 -> new KindTerms.Message(callback(), millis(), random.nextLong(), millis());
            case 3 -> new KindTerms.Workflow(callback(), texts.get());
            case 4 ->
                new KindTerms.StateMachine(callback(), pick(RecoveryDirection.values()), callback().afterMillis());
            case 5 -> new KindTerms.Managed(random.nextBoolean(), random.nextBoolean(), some(() -> new LockRequest(
                    millis(), millis(),
                    new BranchSpec(texts.get(), texts.get(), texts.get(), Payload.of(new byte[]{1, 2})),
                    resource())), random.nextBoolean() ? resource() : null, false);
            default -> KindTerms.of(mode);
        };
    }

    Resource resource() {
        RowLocks locks = random.nextBoolean()
                ? RowLocks.NONE
                : new RowLocks(texts.get(), some(texts), some(() -> new Row("t" + random.nextInt(2), texts.get())));
        return new Resource(pick(ResourceType.values()), texts.get(),
                new ResourceClient(texts.get(), texts.get(), texts.get(), random.nextInt(65_536)), locks,
                random.nextBoolean());
    }

    private <T> List<T> some(Supplier<T> element) {
        return Stream.generate(element).limit(random.nextInt(4)).toList();
    }

    private <T> T pick(T[] values) {
        return values[random.nextInt(values.length)];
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
