package io.holdfast.core;

import io.holdfast.api.Mode;
import io.holdfast.core.Attributes.Header;
import io.holdfast.core.Attributes.Label;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * How rules 1 to 4 represent kinds: as a TCC with a special protocol name, labels, headers and branch ids. Such records get typed terms when
 * they are read. They also keep their annotations, so that a node of an earlier release computes the same state and can read the snapshots.
 */
public final class LegacyKinds {

    private static final String CALLBACK_URL = "query_prepared";
    private static final String CALLBACK_AFTER = "check_after_millis";
    private static final String DUE = "holdfast-due";
    private static final String RESULT = "holdfast-result";
    private static final String SUCCEEDED = "-succeed";
    private static final String FAILED = "-failed";

    private LegacyKinds() {
    }

    /**
     * The terms of a record that has no typed ones.
     *
     * @param delayMillis reads the delay of a message from its custom data
     */
    public static KindTerms terms(Mode mode, Attributes attributes, ToLongFunction<String> delayMillis) {
        if (attributes.wire().equals(Attributes.MESSAGE)) {
            return withDecision(
                    new KindTerms.Message(callback(attributes), delayMillis.applyAsLong(attributes.customData()), 0, 0),
                    attributes);
        }
        if (attributes.wire().equals(Attributes.WORKFLOW)) {
            return withDecision(new KindTerms.Workflow(callback(attributes), ""), attributes);
        }
        return attributes.wire().equals(Attributes.XA) ? KindTerms.XA : KindTerms.of(mode);
    }

    private static Callback callback(Attributes attributes) {
        return new Callback(attributes.label(CALLBACK_URL), number(attributes.label(CALLBACK_AFTER)));
    }

    /** Adds the values that a decision has stored in headers. */
    static KindTerms withDecision(KindTerms terms, Attributes attributes) {
        return switch (terms) {
            case KindTerms.Message message -> message.dueAt(number(header(attributes, DUE)));
            case KindTerms.Workflow workflow -> new KindTerms.Workflow(workflow.callback(), header(attributes, RESULT));
            case KindTerms.PreparedTcc tcc -> terms;
            case KindTerms.Plain plain -> terms;
            case KindTerms.Delayed delayed -> terms;
            case KindTerms.OfResources resources -> terms;
        };
    }

    /** The branch with the step that its id describes, if it belongs to a workflow and has no typed step. */
    public static Branch withStep(KindTerms terms, Branch branch) {
        if (terms instanceof KindTerms.Workflow && branch.step() == null) {
            String id = branch.branchId();
            boolean succeeded = id.endsWith(SUCCEEDED);
            for (WorkflowStep.Phase phase : WorkflowStep.Phase.values()) {
                String suffix = "-" + phase.wireName() + (succeeded ? SUCCEEDED : FAILED);
                if (id.endsWith(suffix)) {
                    return branch.withStep(
                            new WorkflowStep(id.substring(0, id.length() - suffix.length()), phase, succeeded));
                }
            }
        }
        return branch;
    }

    /** The attributes of a begin for earlier rules. Its protocol name already identifies the kind. */
    public static Attributes annotated(Command.Begin begin) {
        Attributes given = begin.attributes();
        if (!(begin.kindTerms() instanceof KindTerms.Owned owned)) {
            return given;
        }
        List<Label> labels = new ArrayList<>(given.labels());
        labels.add(new Label(CALLBACK_URL, owned.callback().url()));
        labels.add(new Label(CALLBACK_AFTER, Long.toString(owned.callback().afterMillis())));
        return new Attributes(given.wire(), given.traceparent(), given.businessKey(), given.customData(),
                given.headers(), given.waitResult(), labels);
    }

    /** The equivalent command for earlier rules. */
    public static Command.Register register(Command.RecordStep record) {
        String id = record.step().name() + (record.step().succeeded() ? SUCCEEDED : FAILED);
        return new Command.Register(record.gid(), List.of(new BranchSpec(id, "", "", record.result())));
    }

    /** The equivalent command for earlier rules. */
    public static Command.Decide decide(Command.Resolve resolve, TransactionSpec terms) {
        Command.CallChanges calls = resolve.calls();
        List<Header> headers = new ArrayList<>(
                calls.headers().isEmpty() ? terms.attributes().headers() : calls.headers());
        if (resolve.delayMillis() > 0) {
            headers.add(new Header(DUE, Long.toString(terms.createdWallMillis() + resolve.delayMillis())));
        }
        if (!resolve.result().isEmpty()) {
            headers.add(new Header(RESULT, resolve.result()));
        }
        return new Command.Decide(resolve.gid(), resolve.decision(), resolve.reason(), List.of(),
                new Command.CallChanges(calls.requestTimeoutMillis(), calls.retryMillis(), headers));
    }

    /** Whether a prepared transaction began under earlier rules. */
    static boolean isAnnotated(Attributes attributes) {
        return attributes.isOfDtm() && !attributes.label(CALLBACK_AFTER).isEmpty();
    }

    /** Whether a header holds a value of the decision instead of one of the client. */
    static boolean isAnnotation(Header header) {
        return header.name().equals(DUE) || header.name().equals(RESULT);
    }

    /** The characters of the typed terms that the attributes hold too. They count once against the limits. */
    static int duplicatedChars(Attributes attributes) {
        return attributes.isOfDtm() ? attributes.label(CALLBACK_URL).length() + header(attributes, RESULT).length() : 0;
    }

    private static String header(Attributes attributes, String name) {
        for (Header header : attributes.headers()) {
            if (header.name().equals(name)) {
                return header.value();
            }
        }
        return "";
    }

    private static long number(String text) {
        return text.isEmpty() ? 0 : Long.parseLong(text);
    }
}
