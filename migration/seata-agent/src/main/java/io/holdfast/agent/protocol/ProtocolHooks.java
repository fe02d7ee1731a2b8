package io.holdfast.agent.protocol;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Installation;
import io.holdfast.agent.hook.Members;
import io.holdfast.agent.hook.Seata;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Announces the agent, and stops requests that it cannot vouch for. */
public final class ProtocolHooks {

    /** A line of the extra data of a registration, which Seata's server ignores. */
    private static final String ANNOUNCEMENT = "holdfast-agent=1\n";
    private static final Pattern VERSIONS = Pattern.compile("(1\\.4\\.2|1\\.[5-8]\\.|2\\.[0-7]\\.).*");

    private ProtocolHooks() {
    }

    public static List<Hook> hooks() {
        return Stream.concat(AtTableRequests.hooks(), Stream.of(
                Hook.onSeata("core.protocol.AbstractIdentifyRequest", "getExtraData",
                        call -> () -> call.returnInstead(ANNOUNCEMENT + Objects.toString(call.result(), ""))),
                Hook.onSeata("core.rpc.netty.TmNettyRemotingClient", "onRegisterMsgSuccess", Servers::onRegistration),
                Hook.onSeata("core.rpc.netty.RmNettyRemotingClient", "onRegisterMsgSuccess", Servers::onRegistration),
                Hook.onSeata("core.context.RootContext", "bind", ProtocolHooks::requireSupport),
                Hook.onSeata("rm.AbstractResourceManager", "branchRegister", ProtocolHooks::requireSupport),
                Hook.onSeata("tm.DefaultTransactionManager", "begin", ProtocolHooks::requireSupport),
                Hook.onSeata("tm.DefaultTransactionManager", "commit", ProtocolHooks::beforeCommit),
                Hook.onSeata("tm.DefaultTransactionManager", "rollback",
                        call -> explainFailure(call,
                                "after a commit or an outage, or with a client 1.6 close to the timeout"))))
                .collect(Collectors.toList());
    }

    /** Throws unless the agent is complete, and supports both the client and its server. Returns null. */
    public static @Nullable Completion requireSupport(Call call) {
        Installation.requireComplete();
        Servers.requireOneHoldfast();
        String version = (String) Members.get(Seata.type("core.protocol.Version"), "getCurrent");
        if (!VERSIONS.matcher(version).matches()) {
            throw new IllegalStateException("Holdfast agent: " + call.name() + " was refused for Seata " + version
                    + "; supported: 1.4.2 to 2.7");
        }
        String context = Objects.requireNonNull(Members.field(Seata.context(), "CONTEXT_HOLDER")).getClass().getName();
        if (!context.startsWith(Seata.context().getPackage().getName() + ".")) {
            throw new IllegalStateException("Holdfast agent: " + call.name() + " was refused, because " + context
                    + " can give a thread an xid that it has not bound. Remove this ContextCore, and bind the xid in each task");
        }
        return null;
    }

    private static Completion beforeCommit(Call call) {
        Installation.requireComplete();
        String xid = (String) call.argument(0);
        String reason = Veto.reasonFor(xid);
        if (reason == null) {
            return explainFailure(call, "after a veto, a timeout or an outage");
        }
        IllegalStateException vetoed = new IllegalStateException(
                "Holdfast agent: " + xid + " cannot commit: " + reason);
        try {
            Members.call(call.target(), "rollback", xid);
        } catch (Exception e) {
            vetoed.addSuppressed(e);
        }
        throw vetoed;
    }

    /** Holdfast makes any client throw by a response of another type. */
    private static Completion explainFailure(Call decision, String causes) {
        return () -> {
            if (decision.failure() instanceof ClassCastException) {
                Object xid = decision.argument(0);
                throw new IllegalStateException(
                        "Holdfast agent: the server has not confirmed the " + decision.name() + " of " + xid
                                + ", as " + causes + ". " + outcomeOf((String) xid));
            }
        };
    }

    private static String outcomeOf(String xid) {
        return findRollbackStatus(xid)
                .map(status -> "It will not commit, and has the status " + status
                        + ". The leader logs the reason of a veto")
                .orElse("For the outcome, run holdfast tx show " + xid);
    }

    /** Empty unless the server confirms that the transaction rolls back. */
    public static Optional<String> findRollbackStatus(String xid) {
        try {
            return Optional.of(Seata.statusOf(xid)).filter(status -> status.contains("Rollback"));
        } catch (Exception unreachable) {
            return Optional.empty();
        }
    }
}
