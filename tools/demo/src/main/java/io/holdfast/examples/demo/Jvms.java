package io.holdfast.examples.demo;

import io.holdfast.components.HoldfastServer;
import io.holdfast.components.JavaProgram;
import io.holdfast.examples.gateway.GatewayService;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;

/** The Java processes of the demo. None of them is measured, so they are small and start quickly. */
final class Jvms {

    private static final String SERIAL_GC = "-XX:+UseSerialGC";

    static final JavaProgram SERVER = program(HoldfastServer.MAIN_CLASS, "-Xmx512m");
    static final JavaProgram WORKER = program(HoldfastServer.MAIN_CLASS, "-Xmx128m", SERIAL_GC);
    static final JavaProgram COMMAND = program(HoldfastServer.MAIN_CLASS, "-Xmx192m", SERIAL_GC);
    static final JavaProgram SERVICES = service(ServicesMain.class);
    static final JavaProgram GATEWAY = service(GatewayService.class);

    private Jvms() {
    }

    /** A process without memory would keep its socket open and not respond, so it exits. */
    private static JavaProgram service(Class<?> main) {
        return program(main.getName(), "-Xmx512m", SERIAL_GC, "-XX:+ExitOnOutOfMemoryError",
                "-Dlogback.configurationFile=io/holdfast/examples/logback-service.xml");
    }

    private static JavaProgram program(String mainClass, String... own) {
        // The options of this process for a quick start work for every process with the same class path.
        List<String> flags = new ArrayList<>(ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith("-XX:AOTCache=") || option.startsWith("-Xlog:aot")
                        || option.equals("-XX:+UseCompactObjectHeaders"))
                .toList());
        // The processes are short-lived: the second compiler would take the processors from the orders and never pay off.
        flags.addAll(List.of("--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow",
                "-XX:TieredStopAtLevel=1"));
        flags.addAll(List.of(own));
        return new JavaProgram(mainClass, flags);
    }
}
