package io.holdfast.node.testing;

import io.holdfast.admission.Admission;
import io.holdfast.admission.flow.FlowClock;
import io.holdfast.admission.flow.FlowControl;
import io.holdfast.admission.flow.OverloadControl;
import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.step.AdmissionStep;
import io.holdfast.admission.tenant.Tenants;
import io.holdfast.engine.Coordinator;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

/** The admission of a server without a port, services or overload control. */
public final class Admissions {

    private Admissions() {
    }

    public static Admission started(LiveSettings settings, Tenants tenants, Coordinator engine) {
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        Admission admission = new Admission(settings, tenants,
                new FlowControl(settings, tenants.unfinished(), meters, FlowClock.SYSTEM, true),
                new OverloadControl(0, (_, _, url) -> url, meters, FlowClock.SYSTEM), AdmissionStep.NONE);
        admission.start(engine);
        return admission;
    }
}
