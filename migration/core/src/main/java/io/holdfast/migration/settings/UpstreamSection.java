package io.holdfast.migration.settings;

import io.holdfast.api.Mode;
import io.holdfast.config.YamlField;
import io.holdfast.migration.settings.UpstreamSettings.Kind;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads {@code old}, {@code new} and the entries of {@code upstreams}. */
final class UpstreamSection {

    /** The width of the journal's column. */
    private static final int MAX_NAME = 32;
    private static final Pattern HOST_AND_PORT = Pattern.compile("(?:[\\w.-]+|\\[[\\p{XDigit}:.]+]):([1-9]\\d{0,4})");

    private final YamlField section;
    private final Path directory;

    /** @param directory the base of relative file names */
    UpstreamSection(YamlField section, Path directory) {
        this.section = section;
        this.directory = directory;
    }

    UpstreamSettings read(String defaultName, Kind kind, Mode defaultMode) {
        String name = section.nonEmpty("name").map(field -> Fields.identifier(field, MAX_NAME)).orElse(defaultName);
        Mode mode = Fields.choice(section, "type", List.of(Mode.SAGA, Mode.TCC), defaultMode);
        String tokenEnv = Fields.text(section, "tokenEnv", kind == Kind.HOLDFAST ? "HOLDFAST_TOKEN" : "");
        if (!tokenEnv.matches("([A-Z_][A-Z0-9_]*)?")) {
            throw section.at("tokenEnv")
                    .error("is not the name of an environment variable; allowed: for example HOLDFAST_TOKEN");
        }
        List<String> engines = engines();
        String ca = Fields.text(section, "ca", "");
        if (!ca.isEmpty() && engines.stream().anyMatch(url -> url.startsWith("http://"))) {
            throw section.at("ca").error("has no effect on an http:// engine; allowed: https:// addresses");
        }
        return new UpstreamSettings(name, kind, mode, engines, grpc(), ca.isEmpty() ? null : directory.resolve(ca),
                tokenEnv,
                Fields.words(section.at("flows")).stream().map(this::flow).toList(),
                Fields.count(section, "optionsLength", 0));
    }

    private List<String> engines() {
        List<String> urls = Fields.words(section.at("engine"));
        if (urls.isEmpty()) {
            throw section.at("engine").error("is missing; allowed: for example http://10.0.0.7:36789");
        }
        if (urls.stream().anyMatch(url -> url.contains("@"))) {
            throw section.at("engine").error(
                    "contains credentials; allowed: an address such as http://10.0.0.7:36789, with the token in the variable that tokenEnv names");
        }
        try {
            return urls.stream().map(UpstreamSettings::baseUrl)
                    .distinct().toList();
        } catch (IllegalArgumentException e) {
            throw section.at("engine").error("cannot be used: " + e.getMessage());
        }
    }

    private List<String> grpc() {
        List<String> addresses = Fields.words(section.at("grpc"));
        for (String address : addresses) {
            Matcher parts = HOST_AND_PORT.matcher(address);
            if (!parts.matches() || Integer.parseInt(parts.group(1)) > 65_535) {
                throw section.at("grpc")
                        .error("contains an invalid address; allowed: HOST:PORT, such as 10.0.0.7:36790");
            }
        }
        return addresses;
    }

    private String flow(String text) {
        if (text.contains("*") || text.contains("{")) {
            throw section.at("flows")
                    .error("contains the pattern \"" + text + "\"; allowed: exact paths, such as /order/create");
        }
        return text;
    }
}
