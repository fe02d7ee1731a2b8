package io.holdfast.admission.settings;

import io.holdfast.admission.settings.FlowRule.ControlBehavior;
import io.holdfast.admission.settings.FlowRule.Grade;
import io.holdfast.config.YamlField;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** Reads {@code flow-rules}, with Sentinel's defaults. */
public record FlowRuleSection(Set<String> tenants, Predicate<String> isCaller, Diagnostics diagnostics) {

    private static final int DEFAULT_WARM_UP_SECONDS = 10;
    private static final int DEFAULT_QUEUEING_MILLIS = 500;
    /** One per nanosecond, the resolution of the clock. */
    private static final int MAX_COUNT = 1_000_000_000;
    private static final int MAX_WARM_UP_SECONDS = 86_400;
    /** Below the server's request timeout. */
    private static final int MAX_QUEUEING_MILLIS = 30_000;

    /** A queued begin is charged on arrival, so a longer queue could exceed the one-second burst of another rule. */
    private static final int MAX_OVERLAPPING_QUEUEING_MILLIS = 1_000;

    /** Sentinel also names URLs and methods. A rule that selects nothing gets a warning. */
    private static final Predicate<String> IS_SELECTOR = Pattern.compile("\\P{Cc}{1,512}").asMatchPredicate();

    List<FlowRule> read(List<YamlField> entries) {
        Map<String, FlowRule> rules = new LinkedHashMap<>();
        List<FlowRule> longQueues = new ArrayList<>();
        for (YamlField entry : entries) {
            FlowRule rule = rule(entry);
            FlowRule earlier = rules.put(rule.name(), rule);
            // Sentinel's dashboard repeats a rule for each machine.
            if (earlier != null && !earlier.equals(rule)) {
                throw entry.error(
                        "the rule " + rule.name() + " is defined twice; allowed: one per resource, limitApp and grade");
            }
            (queuesLong(rule) ? rules.values() : longQueues).forEach(other -> requireCompatible(entry, rule, other));
            if (queuesLong(rule)) {
                longQueues.add(rule);
            }
            warnIfIneffective(entry, rule);
        }
        return List.copyOf(rules.values());
    }

    private static void requireCompatible(YamlField entry, FlowRule rule, FlowRule other) {
        if (!rule.equals(other) && rule.grade() == other.grade()
                && overlap(rule, other)) {
            throw entry.error("the rules " + other.name() + " and " + rule.name()
                    + " apply to the same transactions, so the queue of one could exceed the rate of the other;"
                    + " allowed: a maxQueueingTimeMs of at most " + MAX_OVERLAPPING_QUEUEING_MILLIS + " in both");
        }
    }

    private static boolean queuesLong(FlowRule rule) {
        return rule.controlBehavior().queues() && rule.maxQueueingTimeMs() > MAX_OVERLAPPING_QUEUEING_MILLIS;
    }

    private static boolean overlap(FlowRule rule, FlowRule other) {
        List<String> apps = List.of(rule.limitApp(), other.limitApp());
        if (rule.resource().equals(other.resource())) {
            return apps.contains(FlowRule.DEFAULT_APP);
        }
        return List.of(rule.resource(), other.resource()).contains(FlowRule.ANY_RESOURCE)
                && (rule.limitApp().equals(other.limitApp()) || apps.contains(FlowRule.DEFAULT_APP)
                        || apps.contains(FlowRule.OTHER_APP));
    }

    /**
     * A yq expression for the entries that define a rule. It selects by the parts of the name, because other edits change the positions.
     *
     * @param rule its names must need no escaping
     */
    public static String yqSelector(FlowRule rule) {
        // In a comparison, yq treats * as a wildcard.
        String resource = rule.token() == null
                ? "(.resource | test(\"^[*]$\"))"
                : ".resource == \"" + rule.resource() + "\"";
        return "(.flow-rules[] | select(" + resource + " and (.limitApp // \"default\") == \""
                + rule.limitApp() + "\" and (.grade // 1 | tostring | test(\"(?i)" + rule.grade() + "|"
                + rule.grade().ordinal() + "\"))))";
    }

    private FlowRule rule(YamlField entry) {
        diagnostics.checkFields(entry, "resource", "limitApp", "grade", "count", "controlBehavior", "warmUpPeriodSec",
                "maxQueueingTimeMs", "strategy", "refResource", "regex", "clusterMode", "clusterConfig", "id", "app",
                "ip", "port", "gmtCreate", "gmtModified");
        // Only the other strategies use refResource.
        requireOneOf(entry, "strategy", "0", "DIRECT");
        requireOneOf(entry, "regex", "false");
        // The leader always counts for the whole cluster.
        requireOneOf(entry, "clusterMode", "false", "true");
        Grade grade = entry.nonEmpty("grade").map(field -> constant(field, Grade.values())).orElse(Grade.QPS);
        ControlBehavior behavior = entry.nonEmpty("controlBehavior")
                .map(field -> constant(field, ControlBehavior.values()))
                .orElse(ControlBehavior.DEFAULT);
        if (grade == Grade.THREAD && behavior != ControlBehavior.DEFAULT) {
            diagnostics.warn(entry, "controlBehavior has no effect on a THREAD rule");
            behavior = ControlBehavior.DEFAULT;
        }
        int minWarmUp = behavior.warmsUp() ? 1 : 0;
        YamlField count = entry.required("count");
        return new FlowRule(
                entry.required("resource").name(IS_SELECTOR, "a token name or \"*\""),
                entry.nonEmpty("limitApp").map(field -> field.name(IS_SELECTOR, "a tenant, default or other"))
                        .orElse(FlowRule.DEFAULT_APP),
                grade, grade == Grade.THREAD ? count.integer(0, MAX_COUNT) : count.number(0, MAX_COUNT), behavior,
                entry.nonEmpty("warmUpPeriodSec").map(field -> field.integer(minWarmUp, MAX_WARM_UP_SECONDS))
                        .orElse(DEFAULT_WARM_UP_SECONDS),
                entry.nonEmpty("maxQueueingTimeMs").map(field -> field.integer(0, MAX_QUEUEING_MILLIS))
                        .orElse(DEFAULT_QUEUEING_MILLIS));
    }

    private void warnIfIneffective(YamlField entry, FlowRule rule) {
        ControlBehavior behavior = rule.controlBehavior();
        if (rule.warmUpPeriodSec() != DEFAULT_WARM_UP_SECONDS && rule.warmUpPeriodSec() > 0 && !behavior.warmsUp()) {
            diagnostics.warn(entry, "warmUpPeriodSec has no effect here; "
                    + (rule.grade() == Grade.THREAD
                            ? "remove it"
                            : behavior.queues() ? "write WARM_UP_RATE_LIMITER" : "write WARM_UP"));
        }
        if (rule.maxQueueingTimeMs() != DEFAULT_QUEUEING_MILLIS && rule.maxQueueingTimeMs() > 0 && !behavior.queues()) {
            diagnostics.warn(entry,
                    "maxQueueingTimeMs has no effect here; it requires RATE_LIMITER or WARM_UP_RATE_LIMITER");
        }
        String resource = rule.resource();
        if (!rule.namesCaller(isCaller)) {
            diagnostics.warn(entry.required("resource"),
                    "no token is named " + resource
                            + ", so the rule has no effect unless a Seata application has that id");
        }
        if (!rule.namesTenant(tenants)) {
            diagnostics.warn(entry.required("limitApp"),
                    "no tenant is named " + rule.limitApp() + ", so the rule has no effect");
        }
    }

    private static void requireOneOf(YamlField entry, String name, String... allowed) {
        YamlField field = entry.nonEmpty(name).orElse(null);
        if (field != null && Arrays.stream(allowed).noneMatch(code(field)::equalsIgnoreCase)) {
            throw field.invalid(String.join(", ", allowed));
        }
    }

    /** In JSON, 1.0 and 1 are the same number. */
    private static String code(YamlField field) {
        return field.text().replaceFirst("\\.0$", "");
    }

    private static <E extends Enum<E>> E constant(YamlField field, E[] byCode) {
        List<String> allowed = new ArrayList<>();
        for (int code = 0; code < byCode.length; code++) {
            if (field.text().equalsIgnoreCase(byCode[code].name()) || code(field).equals(Integer.toString(code))) {
                return byCode[code];
            }
            allowed.add(byCode[code] + " (" + code + ")");
        }
        throw field.invalid(String.join(", ", allowed));
    }
}
