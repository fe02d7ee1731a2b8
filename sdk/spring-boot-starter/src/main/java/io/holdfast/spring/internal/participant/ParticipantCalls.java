package io.holdfast.spring.internal.participant;

import io.holdfast.api.Branch;
import io.holdfast.client.internal.ClientRuntime;
import io.holdfast.client.internal.link.NodeStatus;
import io.holdfast.spring.internal.settings.Durability;
import io.holdfast.spring.internal.settings.HoldfastSettings;
import io.holdfast.spring.internal.settings.WrongSetupException;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationListener;
import org.springframework.context.SmartLifecycle;
import org.springframework.util.ClassUtils;

/** Takes calls while the application is complete: after every bean is there or it is ready, and until the web server has stopped. */
public final class ParticipantCalls implements SmartLifecycle, ApplicationListener<AvailabilityChangeEvent<?>> {

    /** The name of the bean that serves participants over HTTP. */
    public static final String HTTP_FILTER = "holdfastHttpParticipants";
    private static final Logger LOG = LoggerFactory.getLogger(ParticipantCalls.class);

    private static final boolean HAS_DATABASES = ClassUtils.isPresent(
            "org.springframework.boot.jdbc.EmbeddedDatabaseConnection", ParticipantCalls.class.getClassLoader())
            && ClassUtils.isPresent("org.springframework.jdbc.core.JdbcTemplate",
                    ParticipantCalls.class.getClassLoader());

    private final ClientRuntime client;
    private final ParticipantFences fences;
    private final HoldfastSettings settings;
    private final ListableBeanFactory beans;
    private final ReadinessGate readiness;
    private volatile boolean isReady;
    private volatile boolean isRunning;
    private @Nullable FenceCleaner cleaner;

    public ParticipantCalls(ClientRuntime client, ParticipantFences fences, HoldfastSettings settings,
            ListableBeanFactory beans) {
        this.client = client;
        this.fences = fences;
        this.settings = settings;
        this.beans = beans;
        this.readiness = new ReadinessGate(client);
        client.verify(fences.checks());
    }

    @Override
    public void start() {
        isRunning = true;
        // A factory bean creates its participant, such as a scoped proxy, only on demand.
        for (String name : beans.getBeanNamesForAnnotation(Branch.class)) {
            if (beans.isSingleton(name)) {
                beans.getBean(name);
            }
        }
        fences.requireTables();
        settings.warnOfOtherFences(fences.kinds().keySet());
        if (!settings.get(HoldfastSettings.HTTP_PATH).isEmpty()
                && !beans.containsBean(HTTP_FILTER)) {
            LOG.warn("{} has no effect: this is not a servlet web application", HoldfastSettings.HTTP_PATH);
        }
        if (!fences.kinds().isEmpty() && HAS_DATABASES) {
            String problem = Durability.problem(settings, beans);
            if (problem != null) {
                LOG.warn(problem);
            }
        }
        if (beans.getBean(ClientUsage.class).isUsed()) {
            lookForCoordinator(client.link().nodes());
        }
        if (!isReady && hasReadinessProbe()) {
            readiness.await();
        } else {
            client.takeCalls();
        }
        cleaner = new FenceCleaner(fences);
    }

    /** Only a {@code SpringApplication} reports its readiness. */
    private boolean hasReadinessProbe() {
        return beans.containsBean("springApplicationArguments") && beans.containsBean("readinessStateHealthIndicator");
    }

    @Override
    public void onApplicationEvent(AvailabilityChangeEvent<?> event) {
        if (event.getState() == ReadinessState.ACCEPTING_TRAFFIC) {
            isReady = true;
            readiness.open();
        }
    }

    /** An application starts without its coordinator, but not with one that cannot do what it needs. */
    private static void lookForCoordinator(List<NodeStatus> nodes) {
        if (nodes.isEmpty() || nodes.stream().anyMatch(NodeStatus::takesRequests)) {
            return;
        }
        String addresses = nodes.stream().map(NodeStatus::address).collect(Collectors.joining(", "));
        if (nodes.stream().anyMatch(NodeStatus::isOutdated)) {
            throw new WrongSetupException("The coordinator at " + addresses + " is older than this application's"
                    + " client library.",
                    """
                            Upgrade the coordinator first: install the new version and restart it. Its data is preserved.
                            For development, use an embedded coordinator:

                            holdfast.server=embedded""");
        }
        LOG.warn("No coordinator is available at {}: {}. The application starts anyway and keeps trying to connect."
                + " Start a coordinator with \"holdfast server\", set its address"
                + " (holdfast.server=http://HOST:36789), or use an embedded one for development"
                + " (holdfast.server=embedded)", addresses,
                nodes.get(0).problem());
    }

    @Override
    public void stop() {
        isRunning = false;
        readiness.cancel();
        client.leave();
        if (cleaner != null) {
            cleaner.stop();
        }
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    /** After the connections that participants use, as to Redis, which Spring opens in phase 0; so calls end before these are closed. */
    @Override
    public int getPhase() {
        return 1;
    }
}
