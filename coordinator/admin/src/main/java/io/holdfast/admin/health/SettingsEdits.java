package io.holdfast.admin.health;

import io.holdfast.admission.settings.FlowRule;
import io.holdfast.admission.settings.NamedToken;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Commands that edit the settings document with yq 4, which preserves comments. Each is null if a name cannot be written safely. */
final class SettingsEdits {

    private static final Pattern PLAIN_NAME = Pattern.compile("[A-Za-z0-9_.-]+");
    /** Appends {@code version} again, because it must be the last field. */
    private static final String VERSION_LAST = " | .version as $v | del(.version) | .version = $v";

    private SettingsEdits() {
    }

    /** Keeps the entry, so that its branch names stay reserved. */
    static ShellCommand disableToken(NamedToken token) {
        return edit(".tokens[\"" + token.name() + "\"].sha256 = []");
    }

    static ShellCommand restrictToService(NamedToken token) {
        return edit(".tokens[\"" + token.name() + "\"].role = \"service\"");
    }

    /**
     * Adds a token that inherits the restrictions of {@code original}. Reducing the role of the original instead would lock out the workers,
     * subscribers and administrators that share it. Replaces neither a token nor a file.
     */
    static ShellCommand addServiceToken(String original) {
        ShellCommand generate = new ShellCommand("secret=hf_$(openssl rand -hex 32)"
                + " && (umask 077 && set -C && echo \"$secret\" >\"${TOKEN_FILE:?}\")"
                + " && export HASH=$(printf %s \"$secret\" | sha256sum | cut -c1-64)", false);
        ShellCommand steps = ShellCommand.of("export").variable("NAME=", "TOKEN_NAME")
                .and(ShellCommand
                        .of("yq",
                                "(.tokens[strenv(NAME)] == null or error(\"the token already exists\")) | select(not)")
                        .variable("SETTINGS_FILE"))
                .and(generate).and(edit(".tokens[strenv(NAME)] = (.tokens[\"" + original
                        + "\"] // {}) * {\"role\": \"service\", \"sha256\": strenv(HASH)}" + VERSION_LAST));
        return new ShellCommand("(" + steps.text() + ")", false);
    }

    /** Copies the source document to a node, unless it is invalid. */
    static ShellCommand deploy() {
        return ShellCommand.of("holdfast", "doctor", "--offline", "--settings").variable("SETTINGS_FILE")
                .and(ShellCommand.of("scp", "--").variable("SETTINGS_FILE").variable("NODE_SETTINGS"));
    }

    static @Nullable ShellCommand removeRule(FlowRule rule) {
        return select(rule).map(selected -> edit("del" + selected)).orElse(null);
    }

    static @Nullable ShellCommand setCount(FlowRule rule, long count) {
        return select(rule).map(selected -> edit(selected + ".count = " + count)).orElse(null);
    }

    /** Sets the count to a value that the user chooses. */
    static @Nullable ShellCommand chooseCount(FlowRule rule) {
        return select(rule).map(selected -> ShellCommand.of("env").variable("LIMIT=", "LIMIT")
                .then("yq", "-i", selected + ".count = env(LIMIT)").variable("SETTINGS_FILE")).orElse(null);
    }

    /** Selects by name, because other edits change the positions. */
    private static Optional<String> select(FlowRule rule) {
        boolean isAny = rule.resource().equals(FlowRule.ANY_RESOURCE);
        if (!PLAIN_NAME.matcher(rule.limitApp() + (isAny ? "" : rule.resource())).matches()) {
            return Optional.empty();
        }
        // In a comparison, yq treats * as a wildcard.
        String resource = isAny ? "(.resource | test(\"^[*]$\"))" : ".resource == \"" + rule.resource() + "\"";
        return Optional.of("(.flow-rules[] | select(" + resource + " and (.limitApp // \"default\") == \""
                + rule.limitApp() + "\" and (.grade // 1 | tostring | test(\"(?i)" + rule.grade() + "|"
                + (rule.grade() == FlowRule.Grade.QPS ? 1 : 0) + "\"))))");
    }

    /** The user names the file: a node's own copy is usually deployed from somewhere else. */
    private static ShellCommand edit(String expression) {
        return ShellCommand.of("yq", "-i", expression).variable("SETTINGS_FILE");
    }
}
