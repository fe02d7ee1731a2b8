package io.holdfast.tests.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import java.util.Map;
import java.util.Set;

/** The classes that ship, and which module may use which. */
final class Production implements ImportOption {

    /** Where all packages begin. */
    static final String ROOT = "io.holdfast";

    /**
     * Every module with those that it may use, directly: arrows point one way, towards the api. No module may use examples, bench or
     * cli. The command line loads the commands in lib/tools by name.
     */
    static final Map<String, Set<String>> MODULES = Map.ofEntries(
            Map.entry("api", Set.of()),
            Map.entry("check", Set.of("api")),
            Map.entry("core", Set.of("api")),
            Map.entry("wire", Set.of()),
            Map.entry("rpc", Set.of()),
            Map.entry("protocol", Set.of("api", "rpc")),
            Map.entry("engine", Set.of("api", "core", "wire")),
            Map.entry("files", Set.of()),
            Map.entry("log", Set.of("api", "core", "engine", "files")),
            Map.entry("store", Set.of("api", "core", "engine", "files")),
            Map.entry("raft", Set.of("core", "engine", "files")),
            Map.entry("config", Set.of("api", "files")),
            Map.entry("etcd", Set.of("files")),
            Map.entry("console", Set.of()),
            Map.entry("discovery", Set.of("api", "config", "etcd")),
            Map.entry("seata", Set.of("api", "core", "engine")),
            Map.entry("auth", Set.of("api", "config")),
            Map.entry("runtime", Set.of("api", "auth", "core", "engine")),
            Map.entry("admission",
                    Set.of("api", "auth", "config", "core", "discovery", "engine", "etcd", "files", "protocol",
                            "runtime")),
            Map.entry("delivery",
                    Set.of("admission", "api", "auth", "core", "discovery", "engine", "protocol", "rpc", "runtime")),
            Map.entry("admin",
                    Set.of("admission", "api", "auth", "core", "delivery", "engine", "protocol", "runtime", "seata")),
            Map.entry("ingress",
                    Set.of("admin", "admission", "api", "auth", "core", "delivery", "engine", "protocol", "rpc",
                            "runtime", "seata")),
            Map.entry("dtm",
                    Set.of("admission", "api", "auth", "core", "engine", "ingress", "protocol", "rpc", "runtime")),
            Map.entry("node",
                    Set.of("admin", "admission", "api", "auth", "config", "console", "core", "delivery", "discovery",
                            "dtm", "engine", "etcd", "files", "ingress", "log", "protocol", "raft", "rpc", "runtime",
                            "seata", "store", "wire")),
            Map.entry("fence", Set.of("api")),
            Map.entry("router", Set.of("api", "etcd")),
            Map.entry("migration", Set.of("api", "auth", "config", "protocol", "router")),
            Map.entry("proxy", Set.of("api", "auth", "config", "discovery", "migration", "protocol", "router", "rpc")),
            Map.entry("move", Set.of("api", "auth", "config", "console", "files", "migration", "protocol", "router")),
            Map.entry("agent", Set.of()),
            Map.entry("processor", Set.of("api")),
            Map.entry("client", Set.of("api", "fence", "rpc")),
            Map.entry("redis", Set.of("api", "client", "fence", "files")),
            Map.entry("embedded", Set.of("api", "client", "core", "engine", "log", "store")),
            Map.entry("spring", Set.of("api", "client", "fence", "processor", "redis")),
            Map.entry("test", Set.of("api", "check", "client", "core", "embedded", "engine", "fence")),
            Map.entry("simulator", Set.of("api", "core", "wire", "engine", "log")),
            Map.entry("components", Set.of()),
            Map.entry("testkit", Set.of("api", "core", "wire", "engine", "log", "simulator", "components")),
            Map.entry("examples", Set.of("api", "components", "fence", "router")),
            Map.entry("bench",
                    Set.of("api", "client", "components", "core", "engine", "fence", "log", "node", "raft", "rpc",
                            "runtime", "store", "wire")),
            Map.entry("cli",
                    Set.of("admin", "admission", "api", "auth", "check", "config", "core", "delivery", "discovery",
                            "engine", "fence", "files", "ingress", "migration", "move", "node", "proxy", "runtime")));

    @Override
    public boolean includes(Location location) {
        return !location.contains("/test-classes/");
    }

    /** The packages of a module, in the notation of ArchUnit. */
    static String packagesOf(String module) {
        return ROOT + "." + module + "..";
    }

    /** The module of a class of ours. */
    static String moduleOf(JavaClass type) {
        String[] segments = type.getPackageName().split("\\.", -1);
        return segments.length > 2 ? segments[2] : "";
    }
}
