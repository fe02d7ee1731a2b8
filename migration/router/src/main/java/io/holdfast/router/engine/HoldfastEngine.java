package io.holdfast.router.engine;

import io.holdfast.api.Mode;
import io.holdfast.router.internal.dtm.Http;
import io.holdfast.router.internal.json.Json;
import java.util.Map;

/** A Holdfast, over its own interface. */
final class HoldfastEngine implements Engine {

    private static final String TRANSACTIONS = "/api/v1/transactions";
    /** The label in which a flow leaves its facts. */
    private static final String FACTS = "facts";
    /** The label of an outcome that was copied from dtm. */
    private static final String COPIED = "dtm-outcome-of";

    private final Http http;
    private final DtmEngine list;

    HoldfastEngine(Http http) {
        this.http = http;
        // Its list with the newest first is that of dtm's interface.
        this.list = new DtmEngine(http, true);
    }

    @Override
    public Finding find(String gid) throws EngineException {
        return inspect(gid).finding();
    }

    @Override
    public Inspection inspect(String gid) throws EngineException {
        Http.Answer answer = http.get(TRANSACTIONS + "/~?gid=" + Http.encoded(gid));
        // A proxy without a server behind it may say 404 too.
        if (answer.status() == 404 && Json.text(answer.json(), "code").equals("not_found")) {
            return new Inspection(Finding.unknown(gid), false, false);
        }
        Map<String, Object> found = http.successful(answer).json();
        Map<String, Object> labels = Json.object(found.get("labels"));
        return new Inspection(new Finding(gid, status(Json.text(found, "state")), Json.text(found, "reason"),
                Json.text(labels, FACTS)), false, labels.containsKey(COPIED));
    }

    private static Status status(String state) throws EngineException {
        return switch (state) {
            case "TRYING", "RUNNING" -> Status.UNDECIDED;
            case "CONFIRMING" -> Status.COMMITTING;
            case "CONFIRMED" -> Status.COMMITTED;
            case "CANCELLING", "COMPENSATING" -> Status.ROLLING_BACK;
            case "CANCELLED" -> Status.ROLLED_BACK;
            case "SETTLED_BY_HAND" -> Status.BROKEN;
            default -> throw new EngineException("the engine reported the state \"" + state
                    + "\", which this version does not support");
        };
    }

    @Override
    public Page newest(String position, int limit) throws EngineException {
        return list.newest(position, limit);
    }

    @Override
    public boolean forbid(String gid, Mode mode) throws EngineException {
        return http.post(TRANSACTIONS + "/~/block?gid=" + Http.encoded(gid), Map.of()).status() == 201;
    }

    @Override
    public boolean provesAbsence() {
        return true;
    }

    @Override
    public boolean takesUpAgain() {
        return true;
    }

    @Override
    public String url() {
        return http.url();
    }
}
