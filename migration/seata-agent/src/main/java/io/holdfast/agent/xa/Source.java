package io.holdfast.agent.xa;

import io.holdfast.agent.client.Client;
import io.holdfast.agent.client.Member;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import javax.transaction.xa.XAResource;

/** How the client and the database treat the branches of one XA data source. Immutable. */
final class Source {

    private static final Member RESOURCE = Member.field("resource");
    private static final Member RESOURCE_ID = Member.method("getResourceId");
    private static final Member DATABASE_TYPE = Member.method("getDbType");
    private static final Member IS_HELD = Member.method("shouldBeHeld");
    private static final Member TIMEOUT = Member.field("TIMEOUT");
    private static final Member LEGACY_TIMEOUT = Member.field("timeout");
    private static final Pattern PREPARES_ON_COMMIT = Pattern.compile("(1\\.|2\\.[0-3]\\.).*");
    private static final int ORACLE_LOOSE_COUPLING = 0x10000;
    /** By resource id. */
    private static final Map<String, Boolean> DETACHES = new ConcurrentHashMap<>();

    final Client client;
    final String id;
    /** Since 2.4, all local transactions of a connection share one branch, so each sees the writes of the previous ones. */
    final boolean preparesOnClose;
    /** Whether a prepared branch occupies its connection until phase 2. */
    final boolean holdsPreparedBranch;
    /** The server relies on this limit when it gives up a rollback that finds no branch. */
    final long branchTimeoutMillis;

    private final Object databaseType;

    /** @param proxy an initialized {@code ConnectionProxyXA} */
    Source(Client client, Object proxy, Connection connection) throws SQLException {
        this.client = client;
        Object resource = RESOURCE.get(proxy);
        id = (String) RESOURCE_ID.get(resource);
        databaseType = String.valueOf(DATABASE_TYPE.call(resource));
        preparesOnClose = !PREPARES_ON_COMMIT.matcher(client.version()).matches();
        holdsPreparedBranch = (Boolean) IS_HELD.get(proxy) || (isMysqlOrMariaDb() && !detaches(id, connection));
        Member timeout = TIMEOUT.existsIn(proxy) ? TIMEOUT : LEGACY_TIMEOUT;
        branchTimeoutMillis = timeout.existsIn(proxy) ? ((Number) timeout.get(proxy)).longValue() : Long.MAX_VALUE;
    }

    boolean isPostgres() {
        return databaseType.equals("postgresql");
    }

    int startFlags() {
        return databaseType.equals("oracle") ? ORACLE_LOOSE_COUPLING : XAResource.TMNOFLAGS;
    }

    private boolean isMysqlOrMariaDb() {
        return databaseType.equals("mysql") || databaseType.equals("mariadb");
    }

    /** The client infers this from the version number, which is wrong for MariaDB, and for MySQL with the setting turned off. */
    private static boolean detaches(String id, Connection connection) throws SQLException {
        Boolean detaches = DETACHES.get(id);
        if (detaches == null) {
            try (Statement statement = connection.createStatement();
                    ResultSet setting = statement.executeQuery("show variables like 'xa_detach_on_prepare'")) {
                detaches = setting.next() && "ON".equals(setting.getString(2));
            }
            DETACHES.put(id, detaches);
        }
        return detaches;
    }
}
