package example.dubbo;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.TestingServer;
import org.apache.dubbo.config.ReferenceConfig;
import org.apache.dubbo.config.annotation.DubboService;
import org.apache.dubbo.config.spring.context.annotation.EnableDubbo;
import org.apache.dubbo.rpc.model.FrameworkModel;
import org.apache.dubbo.rpc.model.ModuleModel;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.StandardEnvironment;

/** A Spring Boot application with an embedded coordinator, which calls its own providers through sockets or injvm. */
final class DubboApplication implements AutoCloseable {
    /** 127.0.0.1 as one number. Dubbo replaces the usual notation with an external address, and listens on all interfaces. */
    static final String LOOPBACK = "2130706433";

    private final TestingServer zooKeeper = new TestingServer(
            new InstanceSpec(null, -1, -1, -1, true, -1, -1, -1, Map.of("clientPortAddress", "127.0.0.1"), "127.0.0.1"),
            true);
    private final ConfigurableApplicationContext context;

    /** The scanned providers, and variants with other settings. */
    @EnableAutoConfiguration
    @EnableDubbo
    static class Providers {
        @Bean
        @DubboService(group = "oneway", parameters = {"call.return", "false"})
        Bank oneWayBank(Executor executor) {
            return new ScriptedBank(executor);
        }

        @Bean
        @DubboService(group = "cached", cache = "lru")
        Bank cachedBank(Executor executor) {
            return new ScriptedBank(executor);
        }

        @Bean
        @DubboService(group = "async", async = true)
        Bank asyncBank(Executor executor) {
            return new ScriptedBank(executor);
        }

        @Bean
        @DubboService(group = "swallowing", filter = "swallowing")
        Bank swallowingBank(Executor executor) {
            return new ScriptedBank(executor);
        }
    }

    DubboApplication(Class<?>... beans) throws Exception {
        System.setProperty("dubbo.network.interface.ignored", ".*");
        SpringApplicationBuilder builder = new SpringApplicationBuilder(Providers.class).sources(beans).properties(
                "spring.application.name=bank", "holdfast.server=embedded", "holdfast.token=token-of-the-dubbo-tests",
                "holdfast.deadline=2min", "logging.level.org.apache.dubbo.common.utils.NetUtils=error",
                "dubbo.registry.address=zookeeper://" + zooKeeper.getConnectString(), "dubbo.provider.host=" + LOOPBACK,
                "dubbo.registry.parameters.file.cache=false",
                "dubbo.application.qos-enable=false", "dubbo.application.enable-file-cache=false",
                "dubbo.application.shutwait=100", "dubbo.consumer.timeout=60000", "dubbo.consumer.check=false");
        for (String protocol : List.of("dubbo", "tri")) {
            try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                String prefix = "dubbo.protocols." + protocol;
                builder.properties(prefix + ".name=" + protocol, prefix + ".host=" + LOOPBACK,
                        prefix + ".port=" + free.getLocalPort());
            }
        }
        StandardEnvironment environment = new StandardEnvironment();
        // The build sets holdfast.root, which is no setting of an application.
        environment.getPropertySources().remove(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME);
        try {
            context = builder.environment(environment).run();
        } catch (RuntimeException e) {
            FrameworkModel.destroyAll();
            zooKeeper.close();
            throw e;
        }
    }

    <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    /**
     * @param protocol dubbo, tri, injvm, or "registry" for the providers that ZooKeeper lists
     * @param settings parameters of the reference, each as {@code name=value}
     */
    Bank bank(String protocol, String... settings) {
        return this.<Bank>reference(protocol, settings).get();
    }

    <T> ReferenceConfig<T> reference(String protocol, String... settings) {
        ReferenceConfig<T> reference = new ReferenceConfig<>(bean(ModuleModel.class));
        reference.setInterface(Bank.class.getName());
        if (protocol.equals("injvm")) {
            reference.setScope("local");
        } else if (protocol.equals("registry")) {
            reference.setScope("remote");
        } else {
            String url = protocol + "://" + LOOPBACK + ":"
                    + context.getEnvironment().getProperty("dubbo.protocols." + protocol + ".port");
            // Dubbo ignores the cluster setting if there is only one URL.
            reference.setUrl(url + ";" + url);
        }
        Map<String, String> parameters = new HashMap<>();
        Stream.of(settings).map(setting -> setting.split("=", 2)).forEach(pair -> parameters.put(pair[0], pair[1]));
        reference.setGroup(parameters.remove("group"));
        reference.setFilter(parameters.remove("filter"));
        reference.setGeneric(parameters.remove("generic"));
        reference.setParameters(parameters);
        return reference;
    }

    @Override
    public void close() throws IOException {
        context.close();
        zooKeeper.close();
    }
}
