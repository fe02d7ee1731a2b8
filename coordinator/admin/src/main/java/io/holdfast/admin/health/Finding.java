package io.holdfast.admin.health;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import org.jspecify.annotations.Nullable;

/**
 * One occurrence of a risk. Support bundles include all but the command, so its text contains no credentials, payloads or responses of participants.
 *
 * @param subject the affected branch, node, token or participant
 * @param advice  how to fix it
 * @param command carries out the advice; null if no command can, as for a change of the user's code
 */
public record Finding(String subject, String message, String advice, @JsonUnwrapped @Nullable ShellCommand command) {

    Finding withServerOptions(String options) {
        return command == null ? this : new Finding(subject, message, advice, command.withServerOptions(options));
    }
}
