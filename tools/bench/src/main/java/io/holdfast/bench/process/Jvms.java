package io.holdfast.bench.process;

import io.holdfast.components.HoldfastServer;
import io.holdfast.components.JavaProgram;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The options of a benchmark's JVMs, derived from those that the launcher gave this one. */
public final class Jvms {

    private Jvms() {
    }

    /** A part of the benchmark. */
    public static JavaProgram child(Class<?> main) {
        return new JavaProgram(main.getName(), flags().toList());
    }

    /** An application has neither the launcher's tuning nor its start-up cache. Only a limit on the compilers, as in tests, is kept. */
    public static JavaProgram application(Class<?> main) {
        return new JavaProgram(main.getName(), Stream.concat(Stream.of("-Xmx1g"),
                flags().filter(flag -> !flag.startsWith("-X") || flag.startsWith("-XX:TieredStopAtLevel"))).toList());
    }

    /** A server also gets the flags that the launcher reserves for servers. They come first, so that the user's options override them. */
    public static HoldfastServer.Options server(String mainClass, Map<String, String> environment, String... config) {
        Stream<String> serverFlags = Stream
                .of(System.getenv().getOrDefault("HOLDFAST_BENCH_SERVER_OPTS", "").split("\\s+"))
                .filter(flag -> !flag.isEmpty());
        return new HoldfastServer.Options(
                new JavaProgram(mainClass, Stream.concat(serverFlags, flags()).toList(), environment), List.of(config),
                List.of());
    }

    /** Agents belong to this JVM only. */
    private static Stream<String> flags() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream().filter(
                flag -> !flag.startsWith("-javaagent") && !flag.startsWith("-agent")
                        && !flag.startsWith("-Dholdfast."));
    }
}
