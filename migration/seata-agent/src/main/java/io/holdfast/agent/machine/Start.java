package io.holdfast.agent.machine;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.setting.Waiver;
import io.holdfast.agent.value.Portability;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Refuses a start before it has begun a transaction or written to the log. */
final class Start {

    private static final int PARAMETERS = 3;
    private static final int ASYNCHRONOUS = 4;
    private static final ThreadLocal<Boolean> IS_ASYNCHRONOUS = ThreadLocal.withInitial(() -> false);

    private Start() {
    }

    static Completion enter(Call call) {
        if (!Step.callsSubMachine()) {
            ThreadContext.requireNoTransaction(call.argument(0));
            // The engine writes the business key into the map, where a later start would find it.
            Map<?, ?> parameters = (Map<?, ?>) call.arguments()[PARAMETERS];
            call.arguments()[PARAMETERS] = parameters == null ? new HashMap<>() : new HashMap<>(parameters);
            IS_ASYNCHRONOUS.set((Boolean) call.argument(ASYNCHRONOUS));
        }
        return ThreadContext.save();
    }

    static void admit(Call creation) {
        if (Step.callsSubMachine()) {
            return;
        }
        Instance instance = new Instance(Objects.requireNonNull(creation.result()));
        Review review = instance.review();
        EngineSettings settings = EngineSettings.of(creation.target());
        if (!review.isWaived()) {
            review.require(review.violations.isEmpty(),
                    "correct its definition, or accept its risks with -D" + Waiver.MACHINES.property()
                            + "=" + review.name + ". " + String.join(". ", review.violations));
            review.require(settings.reportsToServer(),
                    "nothing would recover it. Give its engine a DbStateMachineConfig with the default state log store");
            review.require(!settings.overwritesAttempts(),
                    "a recovery needs every attempt. Disable sagaRetryPersistModeUpdate and sagaCompensatePersistModeUpdate");
            review.parameters.forEach(name -> review.require(instance.startParameters().containsKey(name),
                    "the start parameter '" + name + "' is missing. Pass it, if only as null"));
            settings.reportStates();
        }
        Overloads.requireUnambiguous(instance, settings);
        review.require(Members.call(instance.target, "getParentId") == null,
                "remove the parent id from its start parameters, or it begins no transaction");
        instance.startParameters().forEach((name, value) -> {
            if (value != null) {
                checkParameter(review, settings.logFormat(), String.valueOf(name), value);
            }
        });
        review.require(review.isWaived() || !Portability.sharesIdentity(instance.startParameters()),
                "two start parameters share an object without equals, which the state log would duplicate. Pass its id instead");
        // The caller could modify its values during the run. With the waiver, it may rely on a state that modifies them.
        if (IS_ASYNCHRONOUS.get() && review.isStrict()) {
            instance.startParameters().entrySet().stream().filter(entry -> entry.getValue() != null)
                    .forEach(entry -> entry.setValue(settings.logFormat().copyVariable(entry.getValue())));
        }
    }

    private static void checkParameter(Review review, LogFormat log, String name, Object value) {
        String subject = "the start parameter '" + name + "' ";
        review.require(review.isWaived() || !review.outputs.contains(name),
                subject + "is also an Output. Rename one of them");
        review.require(review.comparisons.fitsVariable(name, value),
                subject + "is compared with a literal of another type. Pass that type");
        review.require(log.preservesVariable(name, value),
                subject + "would change in the state log. Pass it as a string. " + LogFormat.ALLOWLIST_ADVICE);
    }
}
