package io.holdfast.ingress.rest;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.admin.command.Consequences;
import io.holdfast.admin.notice.Notice;
import io.holdfast.core.Command.OperatorAction;
import io.holdfast.core.Transaction;
import io.holdfast.ingress.rest.JsonBody.Names;
import java.util.List;

/** Notices in the JSON of this interface. */
final class NoticeJson {

    private NoticeJson() {
    }

    /** Adds the field unless the list is empty, and returns {@code json}. */
    static ObjectNode put(ObjectNode json, String field, List<Notice> notices) {
        for (Notice notice : notices) {
            ArrayNode subjects = json.withArrayProperty(field).addObject().put("type", Names.of(notice.type()))
                    .put("severity", Names.of(notice.severity())).put("text", notice.text()).putArray("subjects");
            notice.subjects().forEach(subjects::add);
        }
        return json;
    }

    static void putConsequences(ObjectNode json, Consequences consequences, Transaction transaction) {
        ObjectNode commands = json.putObject("consequences");
        for (OperatorAction action : OperatorAction.values()) {
            put(commands, Names.of(action), consequences.of(action, transaction));
        }
        put(json, "remainingWork", consequences.remainingWork(transaction));
    }
}
