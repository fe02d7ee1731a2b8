package io.holdfast.conformance.alibaba;

import io.holdfast.testkit.component.OwnSite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Starts Holdfast and the services, each on its own class path. They end with the site. */
record JavaProcesses(OwnSite site) {

    private static final int SHOWN_LINES = 40;

    Process holdfast(String name, List<String> arguments) throws IOException {
        return start(name, List.of("-cp", installed("lib/*"), "io.holdfast.cli.Holdfast"), arguments);
    }

    Process service(String name, List<String> arguments) throws IOException {
        return start(name, List.of("-javaagent:" + installed("agent/holdfast-seata-agent.jar"), "-cp",
                System.getProperty("java.class.path"), BankApplication.class.getName()), arguments);
    }

    private static String installed(String file) {
        return Path.of(System.getProperty("holdfast.root"), "tools/cli",
                System.getProperty("holdfast.target", "target"), "holdfast", file).toString();
    }

    /** The clients of Nacos write to the home directory. */
    private Process start(String name, List<String> program, List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(Path.of(System.getProperty("java.home"), "bin/java").toString(),
                "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow", "-Xmx384m",
                "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Duser.home=" + site.directory()));
        command.addAll(program);
        command.addAll(arguments);
        return site.start(name, new ProcessBuilder(command).directory(site.directory().toFile()));
    }

    /** The end of each process's output, without stack frames. */
    void printLogs(String... names) throws IOException {
        for (String name : names) {
            if (Files.exists(site.log(name))) {
                try (Stream<String> all = Files.lines(site.log(name))) {
                    List<String> lines = all.filter(line -> !line.startsWith("\t")).toList();
                    lines.stream().skip(Math.max(0, lines.size() - SHOWN_LINES))
                            .forEach(line -> System.out.println(name + ": " + line));
                }
            }
        }
    }
}
