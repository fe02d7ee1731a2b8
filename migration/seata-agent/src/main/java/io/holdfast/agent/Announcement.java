package io.holdfast.agent;

import io.holdfast.agent.client.Client;
import io.holdfast.agent.hook.Call;
import io.holdfast.agent.hook.Completion;
import io.holdfast.agent.hook.Hook;
import io.holdfast.agent.hook.Installation;
import io.holdfast.agent.hook.Repair;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Tells the server that this client is repaired, unless a repair does not fit it. */
final class Announcement {

    /** A line of the extra data of a registration, which Seata's server ignores. */
    private static final String LINE = "holdfast-agent=1\n";
    private static final Pattern SUPPORTED = Pattern.compile("(1\\.4\\.2|1\\.[5-8]\\.|2\\.[0-7]\\.).*");

    private Announcement() {
    }

    static Repair repair() {
        return Repair.of("announcement",
                Hook.on("core.protocol.AbstractIdentifyRequest", "getExtraData", Announcement::announce));
    }

    private static @Nullable Completion announce(Call call) {
        Client client = call.client();
        if (!SUPPORTED.matcher(client.version()).matches()) {
            Installation.reportFailure("Seata " + client.version() + " is not supported, so repairs may be missing");
        }
        return Installation.fits(client) ? () -> call.returnInstead(LINE + Objects.toString(call.result(), "")) : null;
    }
}
