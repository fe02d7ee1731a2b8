package io.holdfast.agent.machine;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import java.util.Date;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A view of Seata's {@code StateMachineConfig}. */
final class EngineSettings {

    static final String STORE = "saga.engine.store.db.DbAndReportTcStateLogStore";

    /** A branch id, and the suffixes of retries and compensations. */
    private static final Pattern REGISTERED_ID = Pattern.compile("\\d{1,19}(\\.\\d+)*(-\\d+)?");

    private final Object config;

    EngineSettings(Object config) {
        this.config = config;
    }

    static EngineSettings of(Object engine) {
        return new EngineSettings(Members.get(engine, "getStateMachineConfig"));
    }

    boolean reportsToServer() {
        Object store = store();
        return store != null && Members.call(store, "getSagaTransactionalTemplate") != null;
    }

    boolean overwritesAttempts() {
        return Stream.of("isSagaRetryPersistModeUpdate", "isSagaCompensatePersistModeUpdate")
                .anyMatch(getter -> Members.has(config, getter) && (Boolean) Members.get(config, getter));
    }

    /** Gives states ordered ids, and shows their failures to the server. An engine without these settings always does so. */
    void reportStates() {
        Stream.of("setSagaBranchRegisterEnable", "setRmReportSuccessEnable")
                .filter(setter -> Members.has(config, setter))
                .forEach(setter -> Members.call(config, setter, true));
    }

    /** The client would fail to parse the id of a state from before {@link #reportStates}, and abort its recovery. */
    static @Nullable Completion skipUnregisteredState(Call report) {
        if (!isRegistered(report.argument(0))) {
            report.returnInstead(null);
        }
        return null;
    }

    static boolean isRegistered(Object state) {
        return REGISTERED_ID.matcher((String) Members.get(state, "getId")).matches();
    }

    /** Its last state may still run afterwards. An {@link InstanceClaim} prevents any further one. */
    boolean hasTimedOut(Instance instance) {
        return hasPassed("getTransOperationTimeout", Members.call(instance.target, "getGmtUpdated"))
                && instance.states().stream().filter(state -> Instance.hasStatus(state, "RU"))
                        .allMatch(state -> hasPassed("getServiceInvokeTimeout", Members.call(state, "getGmtStarted")));
    }

    private boolean hasPassed(String timeout, @Nullable Object since) {
        return (Boolean) Members.get(Seata.type("saga.engine.pcext.utils.EngineUtils"), "isTimeout",
                since == null ? null : LogClock.latestMeaningOf((Date) since),
                Members.get(config, timeout));
    }

    /** Null unless the service is a known Spring bean. */
    @Nullable
    Class<?> typeOfService(@Nullable String name) {
        Object invoker = Members.call(Members.get(config, "getServiceInvokerManager"), "getServiceInvoker",
                "SpringBean");
        Object beans = invoker != null && Members.has(invoker, "applicationContext")
                ? Members.field(invoker, "applicationContext")
                : null;
        return name != null && beans != null && (Boolean) Members.get(beans, "containsBean", name)
                ? (Class<?>) Members.call(beans, "getType", name)
                : null;
    }

    LogFormat logFormat() {
        Object store = store();
        return new LogFormat(store == null ? null : Members.get(store, "getParamsSerializer"));
    }

    private @Nullable Object store() {
        Object store = Members.call(config, "getStateLogStore");
        return Seata.type(STORE).isInstance(store) ? store : null;
    }
}
