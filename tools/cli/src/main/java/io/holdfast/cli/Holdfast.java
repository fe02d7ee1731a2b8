package io.holdfast.cli;

import io.holdfast.cli.check.CheckParticipantCommand;
import io.holdfast.cli.client.CommandGroup;
import io.holdfast.cli.cluster.ClusterCommand;
import io.holdfast.cli.doctor.DoctorCommand;
import io.holdfast.cli.operator.MembersCommands;
import io.holdfast.cli.operator.NodesCommand;
import io.holdfast.cli.operator.ParticipantsCommand;
import io.holdfast.cli.operator.TenantsCommand;
import io.holdfast.cli.operator.TopicsCommand;
import io.holdfast.cli.seata.SeataCommands;
import io.holdfast.cli.tx.AuditCommand;
import io.holdfast.cli.tx.LocksCommand;
import io.holdfast.cli.tx.TxCommands;
import io.holdfast.cli.worker.WorkerCommand;
import io.holdfast.move.MoveCommand;
import io.holdfast.node.ServerCommand;
import io.holdfast.node.engine.Nodes;
import io.holdfast.proxy.RouteCommand;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.RunLast;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * The {@code holdfast} command.
 * <p>
 * Exit codes: 0 ok, 1 a check or an operation failed, 2 usage, 3 something the machine lacks. A command returns its code from
 * {@code call()}, or throws. An exception ends the process with 1 and one line on stderr. An exception that implements
 * {@link picocli.CommandLine.IExitCodeGenerator} chooses the code: so modules can return 3 without depending on this one.
 */
@Command(name = "holdfast", description = "A coordinator for distributed transactions between services.", versionProvider = BuildVersion.class, exitCodeListHeading = "%nExit codes:%n", exitCodeList = {
        "0:ok", "1:a check or an operation failed",
        "2:invalid usage", "3:missing prerequisite; the error message explains how to install it"})
public final class Holdfast extends CommandGroup {

    /** Set to 1 in the environment, it asks for stack traces like {@code --verbose}. */
    static final String DEBUG_VARIABLE = "HOLDFAST_DEBUG";

    @Option(names = "--verbose", scope = ScopeType.INHERIT, description = "Shows the stack trace of an error.")
    private boolean verbose;

    Holdfast() {
    }

    /** Runs the command line and ends the process with its exit code. */
    public static void main(String[] arguments) {
        StandardOutput out = new StandardOutput(new FileOutputStream(FileDescriptor.out));
        System.setOut(new PrintStream(new BufferedOutputStream(out), true, System.out.charset()));
        int code = commandLine(arguments).execute(arguments);
        System.out.flush();
        System.exit(out.exitCode(code, System.err));
    }

    /**
     * The list of commands, in the order of the help text. It uses no method references: Java's start-up cache cannot store those that name
     * classes of picocli, whose class files have an old format, and then the whole cache fails.
     */
    static Map<String, Supplier<Object>> commands() {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("server", () -> new ServerCommand(Nodes::start, Holdfast.class));
        commands.put("log", () -> new LogCommands());
        commands.put("store", () -> new StoreCommands());
        commands.put("audit", () -> new AuditCommand());
        commands.put("tx", () -> TxCommands.create());
        commands.put("cluster", () -> new ClusterCommand(Holdfast.class));
        commands.put("members", () -> new MembersCommands());
        commands.put("nodes", () -> new NodesCommand());
        commands.put("participants", () -> new ParticipantsCommand());
        commands.put("locks", () -> new LocksCommand());
        commands.put("topics", () -> new TopicsCommand());
        commands.put("tenants", () -> new TenantsCommand());
        commands.put("doctor", () -> new DoctorCommand());
        commands.put("migrate", () -> new MoveCommand());
        commands.put("route", () -> new RouteCommand());
        commands.put("seata", () -> new SeataCommands());
        commands.put("worker", () -> new WorkerCommand());
        commands.put("check-participant", () -> new CheckParticipantCommand());
        commands.put("demo", () -> ToolCommands.load("demo", "io.holdfast.examples.demo.DemoCommand"));
        commands.put("bench", () -> ToolCommands.load("bench", "io.holdfast.bench.BenchCommand"));
        commands.put("sim", () -> ToolCommands.load("sim", "io.holdfast.simulator.SimCommand"));
        commands.put("test", () -> new LauncherCommand.RunTests());
        commands.put("install-libraries", () -> new LauncherCommand.InstallLibraries());
        commands.put("release", () -> new LauncherCommand.Release());
        commands.put("completion", () -> new CompletionCommand());
        commands.put("help", () -> new HelpCommand());
        return commands;
    }

    /**
     * The command line for these arguments: only with the command that they begin with, or else with all commands. Creating all of them
     * takes half a second at every start.
     */
    static CommandLine commandLine(String... arguments) {
        Holdfast holdfast = new Holdfast();
        CommandLine commandLine = new CommandLine(holdfast);
        Map<String, Supplier<Object>> commands = commands();
        String name = arguments.length == 0 ? "" : arguments[0];
        if (commands.containsKey(name) && !name.equals("help")) {
            commands.keySet().retainAll(Set.of(name));
        }
        commands.values().forEach(command -> commandLine.addSubcommand(command.get()));
        return withLiteralValues(commandLine).setErr(new PrintWriter(new RedactedError(), true))
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionStrategy(Holdfast::runIfUnderstood)
                .setParameterExceptionHandler(new UsageErrors())
                .setExecutionExceptionHandler(new OperationErrors(holdfast::showsStackTraces));
    }

    /** Keys, labels and payloads are user data: {@code @name} is not an argument file, and quotes are ordinary characters. */
    private static CommandLine withLiteralValues(CommandLine commandLine) {
        return commandLine.setExpandAtFiles(false).setTrimQuotes(false);
    }

    /** Checks the command first: picocli would show help even for an unknown command. */
    private static int runIfUnderstood(ParseResult parsed) {
        ParseResult last = parsed;
        while (last.hasSubcommand()) {
            last = last.subcommand();
        }
        if (!last.unmatched().isEmpty()) {
            throw new UnmatchedArgumentException(last.commandSpec().commandLine(), last.unmatched());
        }
        return new RunLast().execute(parsed);
    }

    private boolean showsStackTraces() {
        return verbose || "1".equals(System.getenv(DEBUG_VARIABLE));
    }
}
