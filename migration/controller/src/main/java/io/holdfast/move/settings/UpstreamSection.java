package io.holdfast.move.settings;

import io.holdfast.api.Mode;
import io.holdfast.move.settings.UpstreamSettings.Kind;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads {@code old}, {@code new} and the entries of {@code upstreams}. */
final class UpstreamSection {

    /** The width of the journal's column. */
    private static final int MAX_NAME = 32;
    private static final Pattern HOST_AND_PORT = Pattern.compile("(?:[\\w.-]+|\\[[\\p{XDigit}:.]+]):([1-9]\\d{0,4})");

    private final Section section;
    private final Path directory;

    /** @param directory the base of relative file names */
    UpstreamSection(Section section, Path directory) {
        this.section = section;
        this.directory = directory;
    }

    UpstreamSettings read(String defaultName, Kind kind, Mode defaultMode) {
        String name = section.identifier("name", defaultName, MAX_NAME);
        Mode mode = section.choice("type", defaultMode,
                List.of(Map.entry("saga", Mode.SAGA), Map.entry("tcc", Mode.TCC)));
        String tokenEnv = section.text("tokenEnv", kind == Kind.HOLDFAST ? "HOLDFAST_TOKEN" : "");
        if (!tokenEnv.matches("([A-Z_][A-Z0-9_]*)?")) {
            throw section.wrong("tokenEnv",
                    "is not the name of an environment variable; allowed: for example HOLDFAST_TOKEN");
        }
        List<String> engines = engines();
        String ca = section.text("ca", "");
        if (!ca.isEmpty() && engines.stream().anyMatch(url -> url.startsWith("http://"))) {
            throw section.wrong("ca", "has no effect on an http:// engine; allowed: https:// addresses");
        }
        return new UpstreamSettings(name, kind, mode, engines, grpc(), ca.isEmpty() ? null : directory.resolve(ca),
                tokenEnv,
                section.words("flows").stream().map(this::flow).toList(), section.count("optionsLength", 0));
    }

    private List<String> engines() {
        List<String> urls = section.words("engine");
        if (urls.isEmpty()) {
            throw section.wrong("engine", "is missing; allowed: for example http://10.0.0.7:36789");
        }
        if (urls.stream().anyMatch(url -> url.contains("@"))) {
            throw section.wrong("engine",
                    "contains credentials; allowed: an address such as http://10.0.0.7:36789, with the token in the variable that tokenEnv names");
        }
        try {
            return urls.stream().map(UpstreamSettings::baseUrl)
                    .distinct().toList();
        } catch (IllegalArgumentException e) {
            throw section.wrong("engine", "cannot be used: " + e.getMessage());
        }
    }

    private List<String> grpc() {
        List<String> addresses = section.words("grpc");
        for (String address : addresses) {
            Matcher parts = HOST_AND_PORT.matcher(address);
            if (!parts.matches() || Integer.parseInt(parts.group(1)) > 65_535) {
                throw section.wrong("grpc", "contains an invalid address; allowed: HOST:PORT, such as 10.0.0.7:36790");
            }
        }
        return addresses;
    }

    private String flow(String text) {
        if (text.contains("*") || text.contains("{")) {
            throw section.wrong("flows",
                    "contains the pattern \"" + text + "\"; allowed: exact paths, such as /order/create");
        }
        return text;
    }
}
