package io.holdfast.cli.reconcile;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes the XA branches of Seata's clients, whose global part is the gid and whose qualifier is {@code -BRANCH}. */
final class SeataXids {

    private static final Pattern MARIADB = Pattern.compile("(\\S+:\\d+:\\d+) ?-\\d+");
    /** The JDBC driver joins Seata's format id and both parts in Base64. */
    private static final Pattern POSTGRESQL = Pattern
            .compile("9752_((?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?)_[A-Za-z0-9+/=]+");

    private SeataXids() {
    }

    /** @param name as {@link PreparedBranch#name} gives it */
    static Optional<String> gidOf(String name) {
        Matcher plain = MARIADB.matcher(name);
        if (plain.matches()) {
            return Optional.of(plain.group(1));
        }
        Matcher encoded = POSTGRESQL.matcher(name);
        return encoded.matches()
                ? Optional.of(new String(Base64.getDecoder().decode(encoded.group(1)), StandardCharsets.UTF_8))
                : Optional.empty();
    }
}
