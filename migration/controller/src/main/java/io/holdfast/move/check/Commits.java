package io.holdfast.move.check;

import io.holdfast.move.dtm.DtmClient;
import io.holdfast.router.engine.EngineException;
import java.util.Set;

/** Whether an engine's decision to commit guarantees the calls that follow. If not, the journal entry stays open until they are verified. */
public interface Commits {

    Commits RELIABLE = gid -> false;

    boolean maySkipCalls(String gid) throws EngineException;

    /** A repeated {@code submit} makes dtm mark a TCC or XA transaction as succeeded without its pending calls. */
    static Commits ofDtm(DtmClient dtm) {
        return gid -> Set.of("tcc", "xa").contains(dtm.query(gid).transaction().transType());
    }
}
