package io.holdfast.agent.declaration;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.takesArguments;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Members;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Since 2.7, the client writes the context of an action with Jackson's type information, but reads it without. Phase 2 would thus receive a list
 * for a {@code Long}, and an additional key in a map.
 */
final class JacksonContexts {

    /** The start of a number with a fraction or an exponent. A match within a string costs only time. */
    private static final Pattern DECIMAL = Pattern.compile("[:,\\[]\\s*+-?\\d++[.eE]");

    private JacksonContexts() {
    }

    static List<Hook> hooks() {
        return Stream.of("JacksonJsonSerializer", "Jackson3JsonSerializer").map(name -> "common.json.impl." + name)
                .flatMap(serializer -> Stream.of(
                        Hook.onSeata(serializer, named("toJSONString").and(takesArguments(1)),
                                JacksonContexts::writeWithoutTypes),
                        Hook.onSeata(serializer, named("parseObject").and(takesArguments(2)),
                                call -> () -> keepDecimals(call))))
                .collect(Collectors.toList());
    }

    private static @Nullable Completion writeWithoutTypes(Call call) {
        call.returnInstead(Members.get(call.target(), "toJSONString", call.arguments()[0], true, false));
        return null;
    }

    /** Without its type, an amount would become a {@code Double}. The client has already read the text, so its exceptions are unchanged. */
    private static void keepDecimals(Call call) throws ClassNotFoundException {
        if (call.result() == null
                || call.argument(1) == Map.class && !DECIMAL.matcher((String) call.argument(0)).find()) {
            return;
        }
        Object mapper = Objects.requireNonNull(Members.field(call.target(), "defaultObjectMapper"));
        Object reader = Members.get(mapper, "readerFor", call.argument(1));
        // The name differs in Jackson 3, and shading would change a literal.
        Class<?> features = Class.forName(reader.getClass().getPackage().getName() + ".DeserializationFeature", true,
                reader.getClass().getClassLoader());
        Object exact = Members.get(reader, "with", Members.field(features, "USE_BIG_DECIMAL_FOR_FLOATS"));
        call.returnInstead(Members.call(exact, "readValue", call.argument(0)));
    }
}
