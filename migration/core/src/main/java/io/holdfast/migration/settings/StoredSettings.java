package io.holdfast.migration.settings;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The settings as they are stored with the rules. Controllers of other versions parse this as {@code move.yaml} and reject unknown keys. */
record StoredSettings(String service, String journal, OldEngine old, @JsonProperty("new") NewEngine fresh,
        List<String> steps, Map<String, String> hold, String forward, String keep, Gates gates) {

    record OldEngine(String name, String type, String engine, boolean reading, List<String> flows) {}

    record NewEngine(String name, String engine, @JsonInclude(JsonInclude.Include.NON_EMPTY) List<String> flows) {}

    record Gates(String window, int least, int mismatches, String failed, String slow, String changedOver,
            String differs, List<String> contested, List<String> sql, List<String> ask) {}

    static StoredSettings of(Settings settings) {
        UpstreamSettings old = settings.old();
        UpstreamSettings fresh = settings.fresh();
        Settings.Gates gates = settings.gates();
        Map<String, String> hold = new TreeMap<>();
        settings.hold().forEach((step, time) -> hold.put(step, millis(time)));
        return new StoredSettings(settings.service(), settings.shownJournal(),
                new OldEngine(old.name(), old.mode().name().toLowerCase(Locale.ROOT), old.engine(), old.isReading(),
                        old.flows()),
                new NewEngine(fresh.name(), fresh.engine(), fresh.flows()),
                settings.steps().stream().map(Step::toString).toList(), hold, settings.isAuto() ? "auto" : "by hand",
                millis(settings.keep()),
                new Gates(millis(gates.window()), gates.least(), gates.mismatches(), percent(gates.failed()),
                        percent(gates.slow()), percent(gates.changedOver()), percent(gates.differs()),
                        gates.contested(), gates.sql(), gates.ask()));
    }

    private static String millis(Duration time) {
        return time.toMillis() + "ms";
    }

    /** Shifts the decimal point, because multiplying a double would add a rounding error. */
    private static String percent(double fraction) {
        return BigDecimal.valueOf(fraction).movePointRight(2).toPlainString() + "%";
    }
}
