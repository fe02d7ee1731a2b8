package io.holdfast.seata.codec;

import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Interprets resource ids: action names, JDBC URLs, and the data source names of Go, which contain a password. Thread-safe: no state. */
public final class ResourceIds {

    private static final String HIDDEN = "***";
    private static final Pattern GO_ADDRESS = Pattern.compile("^.*@(?=(?:tcp[46]?|unix)?(?:\\([^()]*\\))?/)");
    private static final Pattern GO_PROTOCOL = Pattern.compile("(?:^|@)(?:tcp[46]?|unix)\\([^()]*\\)/");
    private static final Pattern MYSQL = Pattern.compile("jdbc:(?:[\\w-]+:)*(?:mysql|mariadb):");
    /** The name of a database can contain an at sign too. In a JDBC URL, a password has no literal slash. */
    private static final Pattern JDBC_CREDENTIALS = Pattern.compile("(?<=://)[^?/=]+@|(?<=:thin:|:oci:)[^?]+@");
    private static final Pattern URL_CREDENTIALS = Pattern.compile("(?<=://)[^?]+@");
    private static final Pattern PASSWORD = Pattern.compile("(?i)(password|pwd)=[^&; ]*");
    private static final Pattern GO_TCP = Pattern.compile("(?:\\*\\*\\*@)?(?:tcp[46]?\\(([^()]*)\\))?/([^?]*).*");
    private static final Pattern URL = Pattern
            .compile("(?:jdbc:)?(mysql|mariadb|postgres(?:ql)?)(?::\\w+)?://(?:\\*\\*\\*@)?([^/?]*)/([^?]*)(.*)");
    private static final Pattern SCHEMA = Pattern.compile("[?&]currentschema=(?!public(?:&|$))([^&]+)");
    private static final Pattern LOOPBACK = Pattern
            .compile("(?i)\\blocalhost\\b|\\b127\\.\\d+\\.\\d+\\.\\d+|\\[::1]|unix\\(|^jdbc:(?:h2:(?!tcp)|sqlite:)");

    private ResourceIds() {
    }

    /** The id as it is stored and shown. */
    public static String withoutCredentials(String id) {
        if (id.indexOf('@') < 0 && id.indexOf('=') < 0) {
            return id;
        }
        Pattern credentials = id.startsWith("jdbc:")
                ? JDBC_CREDENTIALS
                : id.matches("\\w+://.*") ? URL_CREDENTIALS : GO_ADDRESS;
        return PASSWORD.matcher(credentials.matcher(id).replaceFirst(HIDDEN + "@")).replaceAll("$1=" + HIDDEN);
    }

    public static boolean hasHiddenCredentials(String storedId) {
        return storedId.contains(HIDDEN);
    }

    public static boolean isDatabase(String storedId) {
        return storedId.startsWith("jdbc:") || GO_TCP.matcher(storedId).matches() || URL.matcher(storedId).matches();
    }

    /** Whether the id has the form of Go's MySQL driver, with its protocol and address. */
    public static boolean isDataSourceName(String id) {
        return !id.startsWith("jdbc:") && GO_PROTOCOL.matcher(id).find();
    }

    /** Includes MariaDB. */
    public static boolean isMysql(String storedId) {
        return MYSQL.matcher(storedId).lookingAt() || isDataSourceName(storedId);
    }

    /** seata-go cuts a data source name at its first question mark, even within the password, which leaves {@code user:secret}. */
    public static boolean mayExposePassword(String storedId) {
        return storedId.indexOf(':') >= 0 && !isDatabase(storedId) && !hasHiddenCredentials(storedId);
    }

    /** Whether the id names a different database on each host. */
    public static boolean isLocal(String storedId) {
        return LOOPBACK.matcher(database(storedId)).find();
    }

    /** The name under which rows are locked. It is the same for all drivers of one host, port and database. */
    public static String database(String storedId) {
        String id = storedId.toLowerCase(Locale.ROOT);
        Matcher url = URL.matcher(id);
        if (url.matches()) {
            Matcher schema = SCHEMA.matcher(url.group(4));
            return server(url.group(2), url.group(1).startsWith("postgres") ? 5432 : 3306) + "/" + url.group(3)
                    + (schema.find() ? "/" + schema.group(1) : "");
        }
        Matcher go = GO_TCP.matcher(id);
        return go.matches() ? server(Objects.requireNonNullElse(go.group(1), ""), 3306) + "/" + go.group(2) : id;
    }

    /** The schema of a table whose name has no qualifier, as far as the id tells; otherwise empty. */
    public static String defaultSchema(String storedId) {
        String[] path = database(storedId).split("/", -1);
        if (isMysql(storedId)) {
            return path[path.length - 1];
        }
        return !storedId.contains("postgres") ? "" : path.length > 2 ? path[2] : "public";
    }

    private static String server(String address, int defaultPort) {
        String server = address.lastIndexOf(':') > address.lastIndexOf(']') ? address : address + ":" + defaultPort;
        return server.replaceFirst("^(localhost)?:", "127.0.0.1:");
    }
}
