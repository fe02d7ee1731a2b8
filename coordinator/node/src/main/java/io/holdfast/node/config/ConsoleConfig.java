package io.holdfast.node.config;

import io.holdfast.config.ConfigException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of the web console. A link is null if it is not configured.
 *
 * @param traceLink     URL template for the trace of a transaction
 * @param logsLink      URL template for the logs of a transaction
 * @param migrationLink URL of the migration controller's page
 */
public record ConsoleConfig(boolean isEnabled, @Nullable String traceLink, @Nullable String logsLink,
        @Nullable String migrationLink) {

    public static final ConsoleConfig DEFAULT = new ConsoleConfig(true, null, null, null);

    /** Proxies commonly limit a request line to 8 KiB, which must also fit the values. */
    private static final int MAX_LINK_CHARS = 4_096;
    private static final List<String> PLACEHOLDERS = List.of("{traceId}", "{gid}", "{businessKey}", "{from}", "{to}");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\w+}");
    /** The host is literal, so a transaction cannot choose it. The rest is lenient, because log viewers put JSON there. */
    private static final Pattern LINK = Pattern.compile("https?://[\\w.:\\[\\]-]+([/?#].*)?");

    public ConsoleConfig {
        check(Setting.LINKS_TRACE, traceLink, PLACEHOLDERS);
        check(Setting.LINKS_LOGS, logsLink, PLACEHOLDERS);
        check(Setting.LINKS_MIGRATION, migrationLink, List.of());
    }

    private static void check(Setting setting, @Nullable String link, List<String> placeholders) {
        if (link == null) {
            return;
        }
        if (link.length() > MAX_LINK_CHARS || !LINK.matcher(link).matches()) {
            throw new ConfigException(setting.key() + " is not a valid link; allowed: an http or https URL of at most "
                    + MAX_LINK_CHARS + " characters, with a literal host and without credentials", setting);
        }
        Matcher found = PLACEHOLDER.matcher(link);
        while (found.find()) {
            if (!placeholders.contains(found.group())) {
                throw new ConfigException(
                        setting.key() + " contains the unknown placeholder " + found.group() + "; allowed: "
                                + (placeholders.isEmpty() ? "no placeholders" : String.join(", ", placeholders)),
                        setting);
            }
        }
    }
}
