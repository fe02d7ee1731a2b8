package io.holdfast.spring.internal.analysis;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

class QueryResultTest {

    record Account(JsonNode extras) {
        static List<Account> withPoints(int points) {
            return List.of(new Account(JsonNodeFactory.instance.objectNode().put("points", points)));
        }
    }

    @Test
    void aJsonColumnIsComparedByItsContent() {
        Set<Field> used = Set.of(Account.class.getDeclaredFields());
        QueryResult result = new QueryResult(Account.withPoints(100), used);

        assertThat(result.change(() -> Account.withPoints(100), used)).isEmpty();
        assertThat(result.change(() -> Account.withPoints(0), used)).hasValue("the property extras");
    }
}
