package io.holdfast.ingress.view;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.holdfast.admin.command.Consequences;
import io.holdfast.admin.json.ApiJson;
import io.holdfast.admin.json.OmitEmpty;
import io.holdfast.admin.notice.Notice;
import io.holdfast.core.Command.OperatorAction;
import io.holdfast.engine.Coordinator.TransactionView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A transaction as REST returns it: its details, and what an operator should know before a command.
 *
 * @param consequences by the name of the command; a command without notices is omitted
 */
public record OperatorView(@JsonUnwrapped DetailView details, Map<String, List<Notice>> consequences,
        @OmitEmpty List<Notice> remainingWork, @OmitEmpty boolean serverPaused) {

    public static OperatorView of(TransactionView found, LockViews locks, Consequences consequences,
            boolean isServerPaused) {
        Map<String, List<Notice>> byCommand = new LinkedHashMap<>();
        for (OperatorAction action : OperatorAction.values()) {
            byCommand.put(ApiJson.name(action), consequences.of(action, found.transaction()));
        }
        byCommand.values().removeIf(List::isEmpty);
        return new OperatorView(DetailView.of(found, locks), byCommand, consequences.remainingWork(found.transaction()),
                isServerPaused);
    }
}
