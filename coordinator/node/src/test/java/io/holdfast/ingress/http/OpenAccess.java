package io.holdfast.ingress.http;

import io.holdfast.admission.access.AccessControl;
import io.holdfast.admission.audit.AuditLog;
import io.holdfast.auth.AccessPolicy;
import io.holdfast.auth.GuessLimit;
import io.holdfast.auth.OperationTable;
import io.holdfast.auth.TrustedNetworks;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;

/** Access control for tests that assemble their own pipeline. */
final class OpenAccess {

    private OpenAccess() {
    }

    /** A pipeline that admits every local caller, and then applies the filters. */
    static RequestPipeline pipeline(Entrance entrance, RequestFilter... filters) {
        List<RequestFilter> all = new ArrayList<>(List.of(filters));
        all.addFirst(new AccessFilter(
                new AccessControl(new AccessPolicy(null, TrustedNetworks.NONE, false, OperationTable.EMPTY),
                        _ -> entrance.lifecycle().coordinator(),
                        new AuditLog(InstantSource.system()),
                        entrance.metrics().registry()),
                new GuessLimit(InstantSource.system())));
        return new RequestPipeline(all);
    }
}
