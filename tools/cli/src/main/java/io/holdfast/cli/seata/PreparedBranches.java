package io.holdfast.cli.seata;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.cli.jdbc.Database;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The XA branches that Seata's clients have prepared in any database of a server. */
final class PreparedBranches {

    private static final int JAVA_FORMAT_ID = 9752;
    /** PostgreSQL's driver joins the format id, the xid and the branch id, the latter two in Base64. */
    private static final Pattern JAVA_ON_POSTGRES = Pattern.compile(JAVA_FORMAT_ID + "_([^_]*)_.*");
    /** The Go client has no format id of its own: it joins the xid and the branch id. */
    private static final Pattern GO = Pattern.compile("(.+:\\d+:\\d+)-\\d+");

    private PreparedBranches() {
    }

    static Finding check(Database database) throws SQLException {
        List<String> xids = database.url().isPostgres() ? onPostgres(database) : onMariaDb(database);
        return Finding.ofXids(database.url().toString(), "prepared XA branches on its server",
                xids.stream().distinct().sorted().toList());
    }

    private static List<String> onPostgres(Database database) throws SQLException {
        List<String> xids = new ArrayList<>();
        for (String name : database.column("select gid from pg_prepared_xacts")) {
            Matcher java = JAVA_ON_POSTGRES.matcher(name);
            if (java.matches()) {
                xids.add(new String(Base64.getMimeDecoder().decode(java.group(1)), UTF_8));
            } else {
                addIfFromGo(name, xids);
            }
        }
        return xids;
    }

    private static List<String> onMariaDb(Database database) throws SQLException {
        List<String> xids = new ArrayList<>();
        try (Statement recover = database.connection().createStatement();
                ResultSet rows = recover.executeQuery("xa recover")) {
            while (rows.next()) {
                byte[] data = rows.getBytes("data");
                if (rows.getLong("formatID") == JAVA_FORMAT_ID) {
                    xids.add(new String(data, 0, rows.getInt("gtrid_length"), UTF_8));
                } else {
                    addIfFromGo(new String(data, UTF_8), xids);
                }
            }
        }
        return xids;
    }

    private static void addIfFromGo(String name, List<String> xids) {
        Matcher go = GO.matcher(name);
        if (go.matches()) {
            xids.add(go.group(1));
        }
    }
}
