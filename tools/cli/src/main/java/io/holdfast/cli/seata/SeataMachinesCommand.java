package io.holdfast.cli.seata;

import io.holdfast.agent.machine.MachineDefinition;
import io.holdfast.agent.machine.MachineRules;
import io.holdfast.cli.seata.Finding.Status;
import io.holdfast.files.TextFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code holdfast seata machines}. Read-only. */
@Command(name = "machines", mixinStandardHelpOptions = true, description = "Finds the parts of state machines for which Seata's engine can report a wrong outcome.", exitCodeListHeading = "%nExit codes:%n", exitCodeList = {
        "0:all definitions are supported", "1:a definition is not supported", "2:invalid usage",
        "3:a file is unreadable or is no definition"})
final class SeataMachinesCommand implements Callable<Integer> {

    private final Map<String, Path> filesByName = new HashMap<>();

    @Spec
    private @Nullable CommandSpec spec;

    @Parameters(arity = "1..*", paramLabel = "FILE", description = "JSON definitions of state machines.")
    private List<Path> files = new ArrayList<>();

    @Override
    public Integer call() {
        PrintWriter out = Objects.requireNonNull(spec, "picocli sets the spec before it calls").commandLine().getOut();
        List<Finding> findings = files.stream().flatMap(this::check).toList();
        findings.forEach(finding -> out.println(finding.line()));
        return Finding.worst(findings).exitCode();
    }

    private Stream<Finding> check(Path file) {
        try {
            MachineDefinition machine = MachineDefinition.read(TextFile.read(file));
            List<String> violations = new ArrayList<>(MachineRules.violationsOf(machine));
            Path other = filesByName.putIfAbsent(machine.name(), file);
            if (other != null && !Files.isSameFile(other, file)) {
                violations.add(other + " has the same Name, and the engine runs only one of them");
            }
            return violations.isEmpty()
                    ? Stream.of(new Finding(Status.OK, file.toString()))
                    : violations.stream().map(violation -> new Finding(Status.BLOCKED, file + ": " + violation));
        } catch (IOException e) {
            return Stream.of(new Finding(Status.ERROR, file + ": " + e.getMessage()));
        }
    }
}
