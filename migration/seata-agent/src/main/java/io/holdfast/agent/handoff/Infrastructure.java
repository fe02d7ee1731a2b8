package io.holdfast.agent.handoff;

import static net.bytebuddy.matcher.ElementMatchers.named;

import io.holdfast.agent.cache.Recent;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Recognizes requests that use the thread of a transaction, but are not its work. */
final class Infrastructure {

    private static final String TOKEN_CLIENTS = "org.springframework.security.oauth2.client.endpoint.";
    /** These must not include filters or wrappers, which are also on the stack of business code. */
    private static final List<String> CALLERS = Arrays.asList("io.seata.discovery.", "io.seata.config.",
            "org.apache.seata.discovery.", "org.apache.seata.config.", "com.alibaba.nacos.common.http.",
            "com.netflix.discovery.", TOKEN_CLIENTS,
            "org.springframework.security.oauth2.server.resource.introspection.",
            "org.springframework.security.oauth2.jwt.", "io.opentelemetry.exporter.", "zipkin2.reporter.",
            "sun.security.provider.certpath.", SharedWorkers.BEAN_FACTORY);
    /** The clients of these gRPC and Dubbo services also call from their own pools. The first two are those of Nacos. */
    private static final Pattern SERVICES = Pattern.compile("Request|BiRequestStream"
            + "|(etcdserverpb|v3lockpb|v3electionpb|opentelemetry\\.proto\\.collector|envoy\\.service"
            + "|grpc\\.(health|reflection)|(org\\.apache|com\\.alibaba)\\.dubbo\\.(metadata|registry|monitor))\\..+");
    private static final Recent<Boolean> TOKEN_ENDPOINTS = new Recent<>();

    private Infrastructure() {
    }

    /** A reactive token client has left the stack by the time its request is sent. */
    static Stream<Hook> hooks() {
        return Stream.of(Hook.on(named(TOKEN_CLIENTS + "AbstractWebClientReactiveOAuth2AccessTokenResponseClient"),
                named("getTokenResponse"), call -> {
                    Object registration = Members.get(call.argument(0), "getClientRegistration");
                    TOKEN_ENDPOINTS.add(
                            String.valueOf(
                                    Members.call(Members.get(registration, "getProviderDetails"), "getTokenUri")),
                            true);
                    return null;
                }));
    }

    static boolean isTokenEndpoint(String url) {
        return TOKEN_ENDPOINTS.get(url) != null;
    }

    static boolean isService(String name) {
        return SERVICES.matcher(name).matches();
    }

    static boolean isCalling() {
        for (StackTraceElement frame : new Throwable().getStackTrace()) {
            String className = frame.getClassName();
            if (className.endsWith(".seata.tm.api.TransactionalTemplate")) {
                // The remaining frames have called the transaction.
                return false;
            }
            if (CALLERS.stream().anyMatch(className::startsWith)) {
                return true;
            }
        }
        return false;
    }
}
