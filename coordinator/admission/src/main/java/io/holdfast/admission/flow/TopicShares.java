package io.holdfast.admission.flow;

import io.holdfast.admission.settings.LiveSettings;
import io.holdfast.admission.step.AdmissionStep;
import io.holdfast.admission.step.Chain;
import io.holdfast.api.ErrorCode;
import io.holdfast.api.internal.TenantNames;
import io.holdfast.core.Command;
import io.holdfast.core.Reply;
import io.holdfast.core.StoredValue;
import io.holdfast.engine.FairShare;
import io.holdfast.protocol.dtm.DtmNamespaces;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Gives each tenant its {@link FairShare} of the topics and of their total size. */
public final class TopicShares implements AdmissionStep {

    private final LiveSettings settings;
    /** Not that of the searches, so that a subscription does not wait for them. */
    private final SearchTime time;

    public TopicShares(LiveSettings settings, FlowClock clock) {
        this.settings = settings;
        this.time = new SearchTime(clock);
    }

    @Override
    public CompletableFuture<Reply> admit(Command command, Chain chain) {
        if (!(command instanceof Command.PutValue put && put.namespace().equals(DtmNamespaces.TOPICS))) {
            return chain.proceed(command);
        }
        String tenant = TenantNames.among(settings.current().tenants(), put.key());
        if (tenant.equals(FairShare.NO_TENANT)) {
            return chain.proceed(put);
        }
        // The checks run one at a time, so only the few changes that share a write can exceed the share together.
        return time.run(tenant, () -> chain.engine().values(put.namespace(), "", StoredValue.MAX_VALUES))
                .thenCompose(topics -> submitWithinShare(tenant, put, topics, chain));
    }

    private static CompletableFuture<Reply> submitWithinShare(String tenant, Command.PutValue put,
            List<StoredValue> topics, Chain chain) {
        List<StoredValue> own = topics.stream().filter(topic -> TenantNames.owns(tenant, topic.key())).toList();
        int before = own.stream().filter(topic -> topic.key().equals(put.key()))
                .mapToInt(topic -> topic.value().length()).sum();
        boolean hasRoom = (before > 0 || FairShare.allows(tenant, own.size(), StoredValue.MAX_VALUES - topics.size()))
                && FairShare.allows(tenant, chars(own), StoredValue.MAX_CHARS - chars(topics));
        return hasRoom || put.value().length() <= before
                ? chain.proceed(put)
                : CompletableFuture.completedFuture(Reply.refused(ErrorCode.TOO_LARGE,
                        "tenant " + tenant + " has used its share of the topics, with " + own.size() + " topics of "
                                + chars(own) + " characters: delete those that it does not need",
                        null));
    }

    private static int chars(List<StoredValue> values) {
        return values.stream().mapToInt(StoredValue::chars).sum();
    }
}
