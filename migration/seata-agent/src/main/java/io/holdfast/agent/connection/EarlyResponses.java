package io.holdfast.agent.connection;

import static net.bytebuddy.matcher.ElementMatchers.failSafe;
import static net.bytebuddy.matcher.ElementMatchers.hasSuperType;
import static net.bytebuddy.matcher.ElementMatchers.nameContains;
import static net.bytebuddy.matcher.ElementMatchers.nameEndsWith;
import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.namedOneOf;

import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Seata;
import io.holdfast.agent.hook.Spring;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Vetoes a servlet request that sends its response within a local transaction. Its caller could commit before that has become a branch. */
final class EarlyResponses {

    private EarlyResponses() {
    }

    static Stream<Hook> hooks() {
        return Stream.of(ServletEntries.hookOnResponses(EarlyResponses::send, "flushBuffer"),
                Hook.on(nameContains("Output")
                        .and(failSafe(hasSuperType(nameEndsWith(".servlet.ServletOutputStream")))),
                        namedOneOf("flush", "close"), EarlyResponses::send),
                // Tomcat's writer bypasses the stream, and a full buffer needs no flush.
                Hook.on(named("org.apache.coyote.Response"), namedOneOf("sendHeaders", "commit"),
                        EarlyResponses::send));
    }

    private static @Nullable Completion send(Call call) {
        ForwardedXid.received().filter(xid -> xid.equals(Seata.xid()))
                .filter(xid -> Spring.isInWritingTransaction() || LocalTransaction.hasWritesOnThisThread(xid))
                .ifPresent(xid -> GlobalBoundaries.preventCommit(xid,
                        "a request has sent its response within a local transaction. Respond after that has committed"));
        return null;
    }
}
