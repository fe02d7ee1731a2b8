package io.holdfast.move.settings;

import io.holdfast.api.Mode;
import io.holdfast.config.ConfigException;
import io.holdfast.config.YamlText;
import io.holdfast.move.settings.Settings.Fresh;
import io.holdfast.move.settings.Settings.Gates;
import io.holdfast.move.settings.Settings.Old;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reads {@code move.yaml}. */
public final class MoveFile {

    private static final Set<String> KEYS = ordered("service", "journal", "old", "new", "steps", "hold", "forward",
            "keep", "gates");
    private static final Set<String> OLD = ordered("name", "type", "engine", "reading", "flows");
    private static final Set<String> NEW = ordered("name", "engine", "flows");
    private static final Set<String> GATES = ordered("window", "least", "mismatches", "failed", "slow", "changedOver",
            "differs", "contested", "sql", "ask");
    /** As wide as the columns of the journal. */
    private static final int MAX_SERVICE = 64;
    private static final int MAX_UPSTREAM = 32;
    private static final List<String> STEPS = List.of("0%", "1%", "5%", "20%", "50%", "100%", "drain");
    private static final Map<String, Duration> HOLD = Map.of("0%", Duration.ofMinutes(10), "20%", Duration.ofHours(24));

    private MoveFile() {
    }

    private static Set<String> ordered(String... keys) {
        return new LinkedHashSet<>(List.of(keys));
    }

    /** @throws ConfigException if something is wrong; the message names file, line, key and what is allowed */
    public static Settings read(Path file) {
        return settings(YamlText.read(file));
    }

    /** Reads {@link Settings#toJson}, or a file's text. */
    public static Settings parse(String name, String text) {
        return settings(YamlText.of(name, text));
    }

    private static Settings settings(YamlText text) {
        Section all = new Section(text, text.root(), "", KEYS);
        String service = all.required("service", "order-service");
        String journal = all.required("journal", "jdbc:mariadb://10.0.0.6/mall_order");
        if (service.length() > MAX_SERVICE) {
            throw all.wrong("service", "has " + service.length() + " characters; allowed: " + MAX_SERVICE);
        }
        if (!journal.startsWith("jdbc:")) {
            throw all.wrong("journal", "is not a JDBC URL; allowed: for example jdbc:postgresql://10.0.0.6/mall_order");
        }
        Section old = all.section("old", OLD);
        Section fresh = all.section("new", NEW);
        Settings settings = new Settings(service, journal,
                new Old(name(old, "dtm"), mode(old), engine(old, "http://10.0.0.7:36789"),
                        choice(old, "reading", "false", "true"), old.list("flows", List.of())),
                new Fresh(name(fresh, "holdfast"), engine(fresh, "http://10.0.0.9:36789"),
                        fresh.list("flows", List.of())),
                steps(all), hold(all), choice(all, "forward", "by hand", "auto"), all.time("keep", "2d"), gates(all));
        if (settings.old().name().equals(settings.fresh().name())) {
            throw fresh.wrong("name", "is the same as old.name; allowed: distinct names");
        }
        for (Runnable check : List.<Runnable>of(settings.old()::open, () -> settings.fresh().open(""))) {
            try {
                check.run();
            } catch (IllegalArgumentException e) {
                throw new ConfigException(String.valueOf(e.getMessage()));
            }
        }
        return settings;
    }

    private static String name(Section side, String usual) {
        String name = side.text("name", usual);
        if (name.length() > MAX_UPSTREAM) {
            throw side.wrong("name", "has " + name.length() + " characters; allowed: " + MAX_UPSTREAM);
        }
        return name;
    }

    /** Clients of dtm are configured with its address and this path. */
    private static String engine(Section side, String example) {
        return side.required("engine", example).replaceFirst("/api/dtmsvr/?$", "");
    }

    private static Mode mode(Section old) {
        return switch (old.text("type", "saga")) {
            case "saga" -> Mode.SAGA;
            case "tcc" -> Mode.TCC;
            default -> throw old.wrong("type", "is \"" + old.text("type", "") + "\"; allowed: saga, tcc");
        };
    }

    private static boolean choice(Section section, String key, String no, String yes) {
        String value = section.text(key, no);
        if (!value.equals(no) && !value.equals(yes)) {
            throw section.wrong(key, "is \"" + value + "\"; allowed: " + no + ", " + yes);
        }
        return value.equals(yes);
    }

    private static List<Step> steps(Section all) {
        List<Step> steps;
        try {
            steps = all.list("steps", STEPS).stream().map(Step::parse).toList();
        } catch (IllegalArgumentException e) {
            throw all.wrong("steps", "is invalid: " + e.getMessage());
        }
        if (steps.isEmpty()) {
            throw all.wrong("steps", "is empty; allowed: for example [0%, 5%, 100%, drain]");
        }
        for (int i = 1; i < steps.size(); i++) {
            if (!steps.get(i).isAfter(steps.get(i - 1))) {
                throw all.wrong("steps", "goes from " + steps.get(i - 1) + " to " + steps.get(i)
                        + "; allowed: increasing percentages, shadow after 0%, drain at the end");
            }
        }
        return steps;
    }

    private static Map<String, Duration> hold(Section all) {
        Section given = all.section("hold", Set.of());
        if (given.keys().isEmpty()) {
            return HOLD;
        }
        Map<String, Duration> hold = new LinkedHashMap<>();
        for (String step : given.keys()) {
            try {
                hold.put(Step.parse(step).toString(), Duration.ofMillis(YamlText.millis(given.text(step, ""))));
            } catch (IllegalArgumentException e) {
                throw given.wrong(step, "is invalid: " + e.getMessage());
            }
        }
        return hold;
    }

    private static Gates gates(Section all) {
        Section gates = all.section("gates", GATES);
        return new Gates(gates.time("window", "60s"), gates.count("least", 200), gates.count("mismatches", 0),
                gates.share("failed", "0.1%"), gates.share("slow", "10%"), gates.share("changedOver", "1%"),
                gates.share("differs", "1%"), gates.list("contested", List.of()), gates.list("sql", List.of()),
                gates.list("ask", List.of()));
    }
}
