package io.holdfast.spring.internal.dubbo;

import java.util.Arrays;
import java.util.stream.Stream;
import org.apache.dubbo.common.URL;
import org.apache.dubbo.common.constants.CommonConstants;
import org.apache.dubbo.common.stream.StreamObserver;
import org.apache.dubbo.common.utils.ConfigUtils;
import org.apache.dubbo.rpc.Invocation;
import org.apache.dubbo.rpc.InvokeMode;
import org.apache.dubbo.rpc.RpcInvocation;
import org.apache.dubbo.rpc.support.RpcUtils;
import org.jspecify.annotations.Nullable;

/** The kinds of call in which the caller cannot know what the provider has reserved. */
enum UnsupportedCall {
    ONE_WAY("is one-way (return=false), so its result is unknown", "Use a two-way call"),
    ASYNC("has async=true, so it returns without its result", "Declare a CompletableFuture result instead"),
    STREAM("is a streaming call", "Use a unary call"),
    SEVERAL_PROVIDERS("goes to several providers (forking, broadcast or merger)", "Use cluster=failover or failfast"),
    BACKGROUND_RETRY("is retried in the background (failback)", "Use cluster=failover or failfast");

    private final String problem;
    private final String advice;

    UnsupportedCall(String problem, String advice) {
        this.problem = problem;
        this.advice = advice;
    }

    /** Checks the settings of a reference; null if they are supported. */
    static @Nullable UnsupportedCall ofCluster(URL url, Invocation invocation) {
        String cluster = url.getParameter(CommonConstants.CLUSTER_KEY, "");
        if (cluster.equals("forking") || cluster.equals("broadcast")
                || ConfigUtils.isNotEmpty(url.getMethodParameter(RpcUtils.getMethodName(invocation), "merger"))) {
            return SEVERAL_PROVIDERS;
        }
        return cluster.equals("failback") ? BACKGROUND_RETRY : null;
    }

    /** Checks a request, whose URL includes the settings of the selected provider; null if it is supported. */
    static @Nullable UnsupportedCall ofRequest(URL url, Invocation invocation) {
        if (RpcUtils.isOneway(url, invocation)) {
            return ONE_WAY;
        }
        return RpcUtils.getInvokeMode(url, invocation) == InvokeMode.ASYNC ? ASYNC : ofReceived(invocation);
    }

    /** Checks what a sender can miss: a gRPC client may open a stream, and injvm takes async=true from the provider. */
    static @Nullable UnsupportedCall ofReceived(Invocation invocation) {
        if (invocation instanceof RpcInvocation rpc && rpc.getInvokeMode() == InvokeMode.ASYNC) {
            return ASYNC;
        }
        return Stream.ofNullable(invocation.getArguments()).flatMap(Arrays::stream)
                .anyMatch(StreamObserver.class::isInstance) ? STREAM : null;
    }

    IllegalStateException refusal(URL url, Invocation invocation) {
        return new IllegalStateException("the Dubbo call " + url.getServiceInterface() + "."
                + RpcUtils.getMethodName(invocation) + " cannot join a global transaction: it " + problem + ". "
                + advice + ", or wrap the call in TransactionContext.independently");
    }
}
