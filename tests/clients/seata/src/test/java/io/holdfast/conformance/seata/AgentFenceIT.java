package io.holdfast.conformance.seata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The agent's repair of the TCC fence. */
@Tag("nightly")
class AgentFenceIT {

    private static final int TRIED = 1;
    private static final int ROLLED_BACK = 3;

    @ParameterizedTest
    @MethodSource(Dialect.SELECTED)
    void cleanupKeepsTheRowOfAPendingSibling(Dialect dialect) throws Exception {
        assumeTrue(ClientVersion.SELECTED.isAtLeast("1.5"));
        Deployment deployment = Deployment.on(dialect);
        deployment.billing.execute("create table tcc_fence_log (xid varchar(128), branch_id bigint, status int,"
                + " gmt_create timestamp, gmt_modified timestamp, primary key (xid, branch_id))",
                oldRow(1, ROLLED_BACK), oldRow(2, TRIED));
        try (Application shop = deployment.start("fence", Application.WITH_AGENT)) {
            shop.scenario("", "FenceRows.cleanUp");
            assertThat(deployment.billing.column("select branch_id from tcc_fence_log")).containsExactly("2");
        } finally {
            deployment.billing.execute("drop table tcc_fence_log");
        }
    }

    private static String oldRow(int branchId, int status) {
        return "insert into tcc_fence_log values ('order', " + branchId + ", " + status
                + ", '2020-01-01', '2020-01-01')";
    }
}
