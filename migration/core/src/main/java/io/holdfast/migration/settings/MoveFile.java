package io.holdfast.migration.settings;

import io.holdfast.api.Mode;
import io.holdfast.config.ConfigException;
import io.holdfast.config.YamlField;
import io.holdfast.migration.settings.Settings.Gates;
import io.holdfast.migration.settings.UpstreamSettings.Kind;
import java.math.BigDecimal;
import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Reads {@code move.yaml}. */
public final class MoveFile {

    /** Everything before the last {@code @} belongs to the credentials. */
    private static final Pattern TLS_FILE = Pattern.compile("(?<=[?&](?:ca|cert|key)=)(?!.*@)[^&]+");
    /** As wide as the columns of the journal. */
    private static final int MAX_SERVICE = 64;
    private static final List<String> STEPS = List.of("0%", "1%", "5%", "20%", "50%", "100%", "drain");
    private static final Map<String, Duration> HOLD = Map.of("0%", Duration.ofMinutes(10), "20%", Duration.ofHours(24));

    private MoveFile() {
    }

    /** @throws ConfigException if something is wrong; the message names file, line, key and what is allowed */
    public static Settings read(Path file) {
        return settings(YamlField.read(file), file.resolveSibling(""));
    }

    /** Reads {@link Settings#toJson}, or a file's text. */
    public static Settings parse(String name, String text) {
        return settings(YamlField.parse(name, text), Path.of(""));
    }

    private static Settings settings(YamlField all, Path directory) {
        all.withKeys("service", "journal", "old", "new", "steps", "hold", "forward", "keep", "gates", "upstreams",
                "rules", "keys");
        String service = Fields.identifier(all.required("service"), MAX_SERVICE);
        String journal = all.required("journal").text();
        if (!journal.startsWith("jdbc:")) {
            throw all.at("journal")
                    .error("is not a JDBC URL; allowed: for example jdbc:postgresql://10.0.0.6/mall_order");
        }
        // The drivers take a password before the host for a port, and repeat it in their error.
        if (journal.matches("[^/]*//[^?]*:[^?]*@[^?]*/.*")) {
            throw all.at("journal")
                    .error("has credentials before the host; allowed: the variables HOLDFAST_JOURNAL_USER and"
                            + " HOLDFAST_JOURNAL_PASSWORD");
        }
        List<UpstreamSettings> upstreams = upstreams(all, directory);
        String rules = Fields.text(all, "rules", "");
        if (!rules.isEmpty() && !rules.matches("etcds?://.+")) {
            throw all.at("rules").error(
                    "is not an etcd address; allowed: for example etcd://10.0.0.5:2379. To apply a rules file: holdfast migrate rules FILE");
        }
        return new Settings(service, journal, upstreams, rules.isEmpty() ? null : withFilesIn(directory, rules),
                Keys.read(all.at("keys")), steps(all.at("steps")), hold(all.at("hold")),
                all.nonEmpty("forward").map(field -> field.choice(List.of("by hand", "auto", "manual"), name -> name))
                        .filter("auto"::equals).isPresent(),
                time(all.at("keep"), Duration.ofDays(2), Duration.ofHours(1)), gates(all.at("gates")));
    }

    /** Resolves the TLS files of an etcd address. A file that is not in the directory stays relative to the working directory. */
    private static String withFilesIn(Path directory, String address) {
        return TLS_FILE.matcher(address).replaceAll(name -> {
            try {
                Path file = directory
                        .resolve(URLDecoder.decode(name.group().replace("+", "%2B"), StandardCharsets.UTF_8));
                return Files.exists(file)
                        ? URLEncoder.encode(file.toString(), StandardCharsets.UTF_8).replace("+", "%20")
                        : "$0";
            } catch (IllegalArgumentException e) {
                // The etcd client reports a malformed address.
                return "$0";
            }
        });
    }

    private static List<UpstreamSettings> upstreams(YamlField all, Path directory) {
        YamlField oldSection = all.at("old").withKeys("name", "type", "engine", "reading", "flows", "grpc", "ca",
                "tokenEnv", "optionsLength");
        YamlField newSection = all.at("new").withKeys("name", "engine", "flows", "grpc", "ca", "tokenEnv");
        boolean isReading = oldSection.nonEmpty("reading")
                .map(field -> field.choice(List.of(false, true), String::valueOf)).orElse(false);
        UpstreamSettings old = new UpstreamSection(oldSection, directory).read("dtm",
                isReading ? Kind.READING : Kind.DTM, Mode.SAGA);
        UpstreamSettings fresh = new UpstreamSection(newSection, directory).read("holdfast", Kind.HOLDFAST, old.mode());
        if (old.name().equals(fresh.name())) {
            throw newSection.at("name").error("is the same as old.name; allowed: distinct names");
        }
        List<UpstreamSettings> upstreams = new ArrayList<>(List.of(old, fresh));
        for (YamlField other : all.at("upstreams").list()) {
            other.withKeys("name", "kind", "type", "engine", "flows", "grpc", "ca", "tokenEnv");
            String name = other.required("name").freeText();
            if (upstreams.stream().anyMatch(upstream -> upstream.name().equals(name))) {
                throw other.at("name").error("repeats \"" + name + "\"; allowed: distinct names");
            }
            Kind kind = Fields.choice(other, "kind", List.of(Kind.values()), Kind.DTM);
            upstreams.add(new UpstreamSection(other, directory).read(name, kind, old.mode()));
        }
        return upstreams;
    }

    private static List<Step> steps(YamlField field) {
        if (field.isEmpty()) {
            return STEPS.stream().map(Step::parse).toList();
        }
        List<Step> steps = field.list().stream().map(step -> step.as(Step::parse)).toList();
        if (steps.isEmpty()) {
            throw field.error("is empty; allowed: for example [0%, 5%, 100%, drain]");
        }
        for (int i = 1; i < steps.size(); i++) {
            if (!steps.get(i).isAfter(steps.get(i - 1))) {
                throw field.error("goes from " + steps.get(i - 1) + " to " + steps.get(i)
                        + "; allowed: increasing percentages, shadow after 0%, drain at the end");
            }
        }
        List<String> numbers = Fields.texts(field).stream()
                .filter(step -> Step.parse(step).kind() == Step.Kind.SHARE).toList();
        if (numbers.stream().allMatch(step -> step.matches("0|0?\\.\\d+|1(\\.0*)?"))
                && numbers.stream().anyMatch(step -> step.contains("."))) {
            throw field.error("looks like a list of fractions; allowed: percentages, such as [0%, 5%, 100%, drain]");
        }
        return steps;
    }

    private static Map<String, Duration> hold(YamlField given) {
        Map<String, Duration> hold = new LinkedHashMap<>();
        for (YamlField.Entry entry : given.entries().values()) {
            if (hold.put(entry.key().as(Step::parse).toString(),
                    entry.value().as(text -> TimeText.parse(text, Duration.ZERO))) != null) {
                throw entry.key().error("is defined twice; allowed: once");
            }
        }
        return hold.isEmpty() ? HOLD : hold;
    }

    private static Gates gates(YamlField gates) {
        gates.withKeys("window", "least", "mismatches", "failed", "slow", "changedOver", "differs", "contested", "sql",
                "ask");
        return new Gates(time(gates.at("window"), Duration.ofMinutes(1), Duration.ZERO),
                Fields.count(gates, "least", 200), Fields.count(gates, "mismatches", 0),
                share(gates.at("failed"), "0.1"), share(gates.at("slow"), "10"), share(gates.at("changedOver"), "1"),
                share(gates.at("differs"), "1"), Fields.texts(gates.at("contested")), Fields.texts(gates.at("sql")),
                healthChecks(gates));
    }

    private static Duration time(YamlField field, Duration otherwise, Duration minimumWithoutUnit) {
        Duration time = field.isEmpty() ? otherwise : field.as(text -> TimeText.parse(text, minimumWithoutUnit));
        if (time.isZero()) {
            throw field.invalid("a positive duration, for example 60s");
        }
        return time;
    }

    /** Reads a percentage such as {@code 0.1%} as a fraction. */
    private static double share(YamlField field, String defaultPercent) {
        String text = field.isEmpty() ? defaultPercent + "%" : field.text();
        BigDecimal percent;
        try {
            percent = new BigDecimal(text.replaceFirst("\\h*%$", ""));
        } catch (NumberFormatException e) {
            throw field.invalid("0% to 100%");
        }
        // 0.1 for a gate whose default is 10% is probably a fraction.
        if (!text.endsWith("%") && percent.signum() > 0
                && percent.compareTo(new BigDecimal(defaultPercent).min(BigDecimal.ONE)) < 0) {
            throw field.error(
                    "\"" + text + "\" is ambiguous; allowed: " + text + "% or " + percent.movePointRight(2) + "%");
        }
        if (percent.signum() < 0 || percent.compareTo(BigDecimal.valueOf(100)) > 0) {
            throw field.invalid("0% to 100%");
        }
        return percent.movePointLeft(2).doubleValue();
    }

    /** A malformed URL would fail its gate and roll the migration back. */
    private static List<String> healthChecks(YamlField gates) {
        List<String> urls = Fields.texts(gates.at("ask"));
        for (int i = 0; i < urls.size(); i++) {
            if (!isHttpUrl(urls.get(i))) {
                throw gates.at("ask").error(
                        "has an invalid URL in item " + (i + 1) + "; allowed: for example http://10.0.0.8/health");
            }
        }
        return urls;
    }

    private static boolean isHttpUrl(String url) {
        try {
            return url.matches("(?i)https?://.+") && URI.create(url).getHost() != null;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
