package io.holdfast.discovery;

import io.holdfast.api.internal.ServiceAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** Identifies a set of instances in a registry. Only Nacos uses the group and the clusters. */
record ServiceName(String name, String group, List<String> clusters) {

    static final String DEFAULT_CLUSTER = "DEFAULT";

    static ServiceName of(ServiceAddress address) {
        List<String> clusters = address.parameters("clusters").flatMap(list -> Stream.of(decode(list).split(",", -1)))
                .toList();
        return new ServiceName(address.service(), decode(address.group()),
                clusters.isEmpty() ? List.of(DEFAULT_CLUSTER) : clusters);
    }

    private static String decode(String text) {
        return URLDecoder.decode(text, StandardCharsets.UTF_8);
    }
}
