package io.holdfast.ingress.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.holdfast.admin.health.HealthReport;
import io.holdfast.admin.overview.Overview;
import io.holdfast.api.Decision;
import io.holdfast.api.Mode;
import io.holdfast.api.State;
import io.holdfast.api.TransactionKind;
import io.holdfast.core.Attributes;
import io.holdfast.core.Attributes.Header;
import io.holdfast.core.Attributes.Label;
import io.holdfast.core.Branch.Progress;
import io.holdfast.core.CallPolicy;
import io.holdfast.core.SagaOrder;
import io.holdfast.core.Transaction;
import io.holdfast.core.TransactionSpec;
import io.holdfast.engine.Coordinator.TransactionView;
import io.holdfast.ingress.rest.RestEndpoints;
import io.holdfast.ingress.view.AuditView;
import io.holdfast.ingress.view.BatchView;
import io.holdfast.ingress.view.DetailView;
import io.holdfast.ingress.view.LockViews;
import io.holdfast.ingress.view.OperatorView;
import io.holdfast.ingress.view.SearchView;
import io.holdfast.ingress.view.StatusView;
import io.holdfast.protocol.Answers;
import io.holdfast.rpc.v1.OperateAllReply;
import io.holdfast.rpc.v1.TransactionStatus;
import io.holdfast.testkit.server.Transactions;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The view records, {@code openapi.json} and {@code coordinator.proto} must have the same fields. */
class ViewContractTest {

    static Stream<Arguments> responses() {
        return Stream.of(
                arguments(StatusView.AfterCommand.class, "TransactionStatus"),
                arguments(SearchView.class, "TransactionPage"),
                arguments(OperatorView.class, "Transaction"),
                arguments(BatchView.class, "OperatorBatchReply"),
                arguments(AuditView.Page.class, "AuditPage"),
                arguments(LockViews.Listing.class, "LockList"),
                arguments(Overview.class, "Overview"),
                arguments(HealthReport.class, "HealthReport"));
    }

    @ParameterizedTest
    @MethodSource("responses")
    void schemaDescribesTheRecord(Class<?> view, String schema) throws IOException {
        try (InputStream in = RestEndpoints.class.getResourceAsStream("openapi.json")) {
            JsonNode document = Answers.JSON.readTree(in);
            assertDescribes(document, document.at("/components/schemas/" + schema), view, schema);
        }
    }

    @Test
    void everyFieldOfTheMessagesIsFilled() {
        assertThat(unfilled(DetailView.class, io.holdfast.rpc.v1.Transaction.getDescriptor())).isEmpty();
        assertThat(unfilled(BatchView.class, OperateAllReply.getDescriptor())).isEmpty();
        assertThat(unfilled(StatusView.AfterCommand.class, TransactionStatus.getDescriptor()))
                .as("only a wait sets it").containsExactly("holdfast.v1.TransactionStatus.delivered");
    }

    @Test
    void statusIsCopiedLikeTheOtherViews() {
        StatusView.AfterCommand view = new StatusView.AfterCommand(new StatusView("g1", "order-1", Mode.SAGA,
                TransactionKind.MESSAGE, State.CANCELLED, Decision.CANCEL, "sold out", true, true), true);
        ProtoMapping mapping = new ProtoMapping(StatusView.AfterCommand.class, TransactionStatus.getDescriptor());

        TransactionStatus status = ProtoViews.status(view.status(), true);

        assertThat(status).isEqualTo(mapping.copy(view, TransactionStatus.newBuilder()).build());
        assertThat(status.getAllFields()).containsOnlyKeys(mapping.fields().toList());
    }

    @Test
    void timesMapsAndConstantsAreConverted() {
        TransactionSpec spec = new TransactionSpec("g1", Mode.TCC, 7, 1_800_000_000_000L, 60_000, 70_000,
                CallPolicy.NATIVE, new SagaOrder(false, List.of()), new Attributes("native-grpc", "", "", "",
                        List.of(new Header("X-Token", "secret")), false, List.of(new Label("team", "blue"))));
        Transaction transaction = Transactions.with(spec, State.CONFIRMING, "",
                Transactions.branch("01", Progress.OWED, Progress.IDLE));

        var details = ProtoViews.details(new TransactionView(transaction, List.of(), List.of(), 0));

        assertThat(details.getSummary().getCreatedUnixMillis()).isEqualTo(1_800_000_000_000L);
        assertThat(details.getSummary().getLabelsMap()).isEqualTo(Map.of("team", "blue"));
        assertThat(details.getSummary().getTypesList()).containsExactly("tcc");
        assertThat(details.getHeadersMap()).isEqualTo(Map.of("X-Token", "(hidden)"));
        assertThat(details.getBranches(0).getForward().getProgress().name()).isEqualTo("PROGRESS_OWED");
        assertThat(details.hasDeadlineInMillis()).isFalse();
    }

    @Test
    void componentWithoutAFieldIsNamed() {
        record Extended(String gid, Instant expiresAt) {}

        assertThatThrownBy(() -> new ProtoMapping(Extended.class, TransactionStatus.getDescriptor()))
                .hasMessage(
                        "Extended.expiresAt needs the field expires_unix_millis in message TransactionStatus, or @RestOnly");
    }

    private static Set<String> unfilled(Class<?> view, Descriptor message) {
        List<FieldDescriptor> filled = new ProtoMapping(view, message).fields().toList();
        return filled.stream().flatMap(field -> field.getContainingType().getFields().stream())
                .filter(field -> !filled.contains(field)).map(FieldDescriptor::getFullName).collect(Collectors.toSet());
    }

    private static void assertDescribes(JsonNode document, JsonNode described, Type type, String path) {
        JsonNode schema = described.has("$ref") ? document.at(described.path("$ref").asText().substring(1)) : described;
        Class<?> raw = (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
        assertThat(schema.path("type").asText()).as("type of %s", path).isEqualTo(jsonType(raw));
        if (Collection.class.isAssignableFrom(raw)) {
            assertDescribes(document, schema.path("items"), ((ParameterizedType) type).getActualTypeArguments()[0],
                    path);
        } else if (raw.isRecord()) {
            Map<String, Type> fields = jsonFields(raw);
            assertThat(schema.path("properties").propertyStream().map(Map.Entry::getKey))
                    .as("fields of %s in openapi.json", path)
                    .containsExactlyInAnyOrderElementsOf(fields.keySet());
            fields.forEach(
                    (name, fieldType) -> assertDescribes(document, schema.path("properties").path(name), fieldType,
                            path + "." + name));
        }
    }

    private static String jsonType(Class<?> type) {
        Class<?> value = MethodType.methodType(type).unwrap().returnType();
        if (value == boolean.class) {
            return "boolean";
        }
        if (value == int.class || value == long.class) {
            return "integer";
        }
        if (value.isRecord() || value == Map.class) {
            return "object";
        }
        return Collection.class.isAssignableFrom(value) ? "array" : "string";
    }

    private static Map<String, Type> jsonFields(Class<?> view) {
        Map<String, Type> fields = new HashMap<>();
        for (BeanPropertyDefinition property : Answers.JSON.getSerializationConfig()
                .introspect(Answers.JSON.constructType(view)).findProperties()) {
            AnnotatedMethod accessor = property.getGetter();
            if (accessor.hasAnnotation(JsonUnwrapped.class)) {
                Map<String, Type> inlined = jsonFields(accessor.getRawType());
                JsonIgnoreProperties omitted = accessor.getAnnotation(JsonIgnoreProperties.class);
                if (omitted != null) {
                    List.of(omitted.value()).forEach(inlined::remove);
                }
                inlined.forEach((name, type) -> assertThat(fields.put(name, type)).as("a second %s", name).isNull());
            } else {
                assertThat(fields.put(property.getName(), accessor.getAnnotated().getGenericReturnType()))
                        .as("a second %s", property.getName()).isNull();
            }
        }
        return fields;
    }
}
