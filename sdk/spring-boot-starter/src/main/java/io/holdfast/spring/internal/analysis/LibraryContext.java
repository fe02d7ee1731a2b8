package io.holdfast.spring.internal.analysis;

import io.holdfast.client.internal.trace.LogContext;
import io.holdfast.spring.internal.analysis.ClassCode.Member;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** A thread-local that a library keeps for the caller. */
public enum LibraryContext {
    REQUEST("org.springframework.web.context.request.RequestContextHolder", "(get|current)RequestAttributes",
            "setRequestAttributes", "getRequestAttributes"),
    USER("org.springframework.security.core.context.SecurityContextHolder", "getContext", "setContext",
            "getContext.getAuthentication"),
    LOCALE("org.springframework.context.i18n.LocaleContextHolder", "get.*", "set.*", "getLocale"),
    TIME_ZONE("org.springframework.context.i18n.LocaleContextHolder", "get(TimeZone|LocaleContext)", "set.*",
            "getTimeZone.getID"),
    RPC("org.apache.dubbo.rpc.RpcContext", "get(ServerAttachment|Context|ServiceContext)", "restore.*",
            "getServerAttachment.getObjectAttachments"),
    LOG("org.slf4j.MDC", "get", "put.*|setContextMap", "getCopyOfContextMap"),
    LOG4J("org.apache.logging.log4j.ThreadContext", "get", "put.*", "getContext");

    private static final Pattern LOCALIZES = Pattern
            .compile("org\\.springframework\\..*(MessageSourceAccessor|ConversionService|DateTimeContextHolder)");

    /** Spring injects them into singletons. */
    private static final Pattern REQUEST_PROXY = Pattern.compile(
            "jakarta\\.servlet\\.(http\\.Http)?(Servlet(Request|Response)|Session)|org\\.springframework\\.web\\..*WebRequest");

    private final String holder;
    private final String readers;
    private final String writers;
    private final String getters;

    LibraryContext(String holder, String readers, String writers, String getters) {
        this.holder = holder;
        this.readers = readers;
        this.writers = writers;
        this.getters = getters;
    }

    public String holderName() {
        return ClassUtils.getShortName(holder);
    }

    boolean isReadBy(Member call) {
        return call.owner().equals(holder) && call.name().matches(readers)
                || this == REQUEST && REQUEST_PROXY.matcher(call.owner()).matches();
    }

    /** Also by code that may only pass the context on, or use a default of its own. */
    boolean mayBeReadBy(Member call) {
        return isReadBy(call)
                || (this == LOG || this == LOG4J) && call.owner().equals(holder) && call.name().startsWith("get")
                || (this == LOCALE || this == TIME_ZONE) && LOCALIZES.matcher(call.owner()).matches()
                        && !call.signature().contains("Ljava/util/Locale;");
    }

    boolean isSetBy(Member call) {
        return call.owner().equals(holder) && call.name().matches(writers)
                || this == USER && call.name().equals("setAuthentication");
    }

    /** The value of this thread. */
    public @Nullable Object value() {
        Class<?> type = ClassUtils.resolveClassName(holder, LibraryContext.class.getClassLoader());
        Object value = null;
        for (String name : getters.split("\\.", 0)) {
            Method getter = ClassUtils.getMethod(type, name, new Class<?>[0]);
            value = ReflectionUtils.invokeMethod(getter, value);
            type = getter.getReturnType();
        }
        return value instanceof Map<?, ?> entries && this != RPC
                ? entries.entrySet().stream()
                        .filter(entry -> !LogContext.KEYS.contains(String.valueOf(entry.getKey())))
                        .map(Map.Entry::getValue).toList()
                : value;
    }
}
