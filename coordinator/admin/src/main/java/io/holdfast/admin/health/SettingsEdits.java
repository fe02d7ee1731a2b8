package io.holdfast.admin.health;

import io.holdfast.admission.settings.FlowRule;
import io.holdfast.admission.settings.FlowRuleSection;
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

    private static Optional<String> select(FlowRule rule) {
        return PLAIN_NAME.matcher(rule.limitApp() + (rule.token() == null ? "" : rule.resource())).matches()
                ? Optional.of(FlowRuleSection.yqSelector(rule))
                : Optional.empty();
    }

    /** The user names the file: a node's own copy is usually deployed from somewhere else. */
    private static ShellCommand edit(String expression) {
        return ShellCommand.of("yq", "-i", expression).variable("SETTINGS_FILE");
    }
}
