package io.holdfast.discovery;

import io.holdfast.api.internal.ServiceAddress.Kind;
import io.holdfast.config.ConfigException;
import java.util.List;
import java.util.stream.Stream;

/** The framework whose registry layout and addresses are used. */
enum Driver {
    GO_ZERO("go-zero", Kind.GO_ZERO),
    KRATOS("kratos", Kind.KRATOS),
    SPRING_CLOUD("spring-cloud", Kind.SPRING_CLOUD);

    final String label;
    final Kind addresses;

    Driver(String label, Kind addresses) {
        this.label = label;
        this.addresses = addresses;
    }

    /** Also accepts dtm's names, such as {@code dtm-driver-gozero}. */
    static Driver parse(String name) {
        return Stream.of(values())
                .filter(driver -> name.equals(driver.label)
                        || name.equals("dtm-driver-" + driver.label.replace("-", "")))
                .findFirst().orElseThrow(() -> ConfigException.of(() -> "discovery.driver",
                        name.matches("[\\w-]*") ? name : "(hidden)", "go-zero, kratos, spring-cloud"));
    }

    static Driver of(Kind addresses) {
        return Stream.of(values()).filter(driver -> driver.addresses == addresses).findFirst().orElseThrow();
    }

    List<String> targetSchemes() {
        return switch (this) {
            case GO_ZERO -> List.of("etcd", "etcds", "discov");
            case KRATOS -> List.of("etcd", "etcds", "discovery");
            case SPRING_CLOUD -> List.of("nacos");
        };
    }

    List<String> targetParameters() {
        return this == SPRING_CLOUD
                ? List.of("user", "password", "namespaceId", "group", "cluster")
                : List.of("user", "password", "ca", "cert", "key", "aliases");
    }

    int defaultPort() {
        return this == SPRING_CLOUD ? 8848 : 2379;
    }
}
