package io.holdfast.cli.operator;

import picocli.CommandLine.Command;

/** {@code holdfast tx retry}. */
@Command(name = "retry", description = {
        "Retries pending calls immediately, without waiting for the backoff. Also retries blocked Seata branches.",
        "Acts on one transaction or on all that match a filter. A filter requires confirmation or --yes."}, mixinStandardHelpOptions = true)
final class TxRetryCommand extends HarmlessOrder.Calling {

    TxRetryCommand(Prompt prompt) {
        super(prompt);
    }

    @Override
    String action() {
        return "retry";
    }
}
