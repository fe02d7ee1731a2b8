package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.handoff.RpcHandler;
import io.holdfast.agent.hook.Hook;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The hooks of this package. */
public final class ConnectionChecks {

    private ConnectionChecks() {
    }

    public static List<Hook> hooks() {
        return Stream
                .of(scopes(), DriverStatements.hooks(), DriverConnections.hooks(), ProxyConnections.hooks(),
                        LocalRollbacks.hooks(), TccFences.hooks(), FencedWork.hooks(), CommittedFailures.hooks(),
                        RoutedActions.hooks(), FenceLocations.hooks(),
                        ClientReads.hooks(),
                        KeyGenerators.hooks(), XaParameters.hooks(), RetriedWork.hooks(),
                        GlobalBoundaries.hooks(), SpringCallbacks.hooks(), AtListeners.hooks(), XaListeners.hooks(),
                        ForwardedXid.hooks(),
                        HandledExceptions.hooks(), DiscardedExceptions.hooks(), HiddenRpcFailures.hooks(),
                        SubstitutedRpcResults.hooks(),
                        SubstitutedRpcResponses.hooks(), ServletRequests.hooks(), EarlyResponses.hooks(),
                        RpcHandler.hooks(),
                        RejectedRpcs.hooks(), InProcessResults.hooks(), Fallbacks.hooks(), SagaFences.hooks(),
                        StepRequests.hooks())
                .flatMap(List::stream)
                .collect(Collectors.toList());
    }

    private static List<Hook> scopes() {
        return Arrays.asList(
                Hook.onSeata("rm.datasource.xa.ExecuteTemplateXA", "execute", call -> Scope.XA_TEMPLATE.enter()),
                Hook.onSeata("saga.engine.store.db.AbstractStore",
                        namedOneOf("executeUpdate", "selectOne", "selectList"), call -> Scope.INTERNAL.enter()),
                Hook.onSeata("rm.datasource.DataSourceManager", "branchRollback", call -> Scope.AT_MAINTENANCE.enter()),
                Hook.onSeata("rm.datasource.sql.struct.cache.AbstractTableMetaCache", "refresh",
                        call -> Scope.AT_MAINTENANCE.enter()),
                // A data source can be created within a transaction, and then looks for its undo log.
                Hook.onSeata("rm.datasource.DataSourceProxy", "init", call -> Scope.INTERNAL.enter()),
                BranchDecision.hook(),
                UnreplicatedCommits.hook(),
                IsolationChanges.hook(),
                ApplicationStatement.hook(),
                FencedAdvice.hook(),
                AdvisedCall.hook(),
                ParticipantDecisions.hook(),
                HiddenFailures.hook(),
                HiddenFailures.hookOnTccHooks(),
                LargeObjects.hook(),
                StubFailures.hook(),
                PhaseTwo.hookOn("rm.tcc.TCCResourceManager", StepDeclaration::ofTccPhaseTwo),
                PhaseTwo.hookOn("saga.rm.SagaAnnotationResourceManager", StepDeclaration::ofCompensation),
                pool("com.zaxxer.hikari.pool.PoolBase", "setupConnection", "isConnectionAlive", "isConnectionDead"),
                pool("com.alibaba.druid.pool.DruidAbstractDataSource", "initPhysicalConnection", "validateConnection",
                        "testConnectionInternal"),
                pool("org.apache.commons.dbcp2.PoolableConnectionFactory", "initializeConnection",
                        "validateConnection"),
                pool("org.apache.tomcat.jdbc.pool.PooledConnection", "validate"));
    }

    private static Hook pool(String className, String... methods) {
        return Hook.on(named(className), namedOneOf(methods), call -> Scope.INTERNAL.enter());
    }
}
