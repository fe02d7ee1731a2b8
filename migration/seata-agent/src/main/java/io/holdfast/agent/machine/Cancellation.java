package io.holdfast.agent.machine;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Members;
import java.util.Objects;
import java.util.logging.Level;
import java.util.logging.Logger;

/** The compensation of an instance that has succeeded. The engine records it only at its end, so after a crash the instance would still read as a success. */
final class Cancellation {
    private Cancellation() {
    }

    /** Runs once the engine has claimed the row, and before the first compensation. */
    static void record(Call restart) {
        Instance instance = new Instance(restart.argument(0));
        if (Instance.hasStatus(instance.target, "SU") && Members.call(instance.target, "getParentId") == null
                && new Run(restart.argument(1)).isRequestedCompensation()) {
            markInLog(restart.target(), instance);
            announce(restart.target(), instance);
        }
    }

    private static void markInLog(Object store, Instance instance) {
        String update = (String) Members.get(Objects.requireNonNull(Members.field(store, "stateLogStoreSqls")),
                "getUpdateStateMachineRunningStatusSql", Members.field(store, "dbType"));
        Members.call(store, "executeUpdate",
                update.replaceFirst("(?s) SET\\s.*",
                        " SET compensation_status = 'RU', gmt_updated = gmt_updated WHERE id = ?"),
                new Object[]{instance.id()});
    }

    /** To the server, a state of an ended instance is an incident. It rejects one after its retention period, which must not prevent the compensation. */
    private static void announce(Object store, Instance instance) {
        Object server = Members.call(store, "getSagaTransactionalTemplate");
        try {
            if (server != null) {
                Members.call(server, "branchRegister", instance.review().name + "#compensate", null, instance.id(),
                        null, null);
            }
        } catch (Exception e) {
            Logger.getLogger(Cancellation.class.getName()).log(Level.WARNING,
                    "Only the state log shows the compensation of " + instance.id(), e);
        }
    }
}
