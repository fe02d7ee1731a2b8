package io.holdfast.cli.tx;

import io.holdfast.runtime.process.ShellText;
import java.util.Map;
import java.util.Stack;
import java.util.TreeMap;
import picocli.CommandLine.IParameterConsumer;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Splits {@code NAME=VALUE} at the first equals sign. picocli's own map parser would interpret quotes in the value. */
final class LabelConsumer implements IParameterConsumer {

    @Override
    public void consumeParameters(Stack<String> arguments, ArgSpec option, CommandSpec command) {
        String label = arguments.isEmpty() ? "" : arguments.pop();
        int separator = label.indexOf('=');
        if (separator < 1 || command.optionsMap().containsKey(label.substring(0, separator))) {
            throw new ParameterException(command.commandLine(),
                    "--label: expected NAME=VALUE, got '" + ShellText.oneLine(label) + "'");
        }
        Map<String, String> earlier = option.getValue();
        Map<String, String> labels = new TreeMap<>(earlier);
        String name = label.substring(0, separator);
        String value = label.substring(separator + 1);
        String previous = labels.put(name, value);
        if (previous != null && !previous.equals(value)) {
            throw new ParameterException(command.commandLine(),
                    "--label: '" + ShellText.oneLine(name) + "' has two values; allowed: one value per name");
        }
        option.setValue(labels);
    }
}
