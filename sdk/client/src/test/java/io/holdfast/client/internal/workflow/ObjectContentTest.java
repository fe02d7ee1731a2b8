package io.holdfast.client.internal.workflow;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.Multimap;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Multimaps;
import java.util.List;
import org.junit.jupiter.api.Test;

class ObjectContentTest {

    @Test
    void aMultimapShowsItsEntries() {
        List<Multimap<String, String>> all = List.of(ArrayListMultimap.create(), HashMultimap.create(),
                LinkedListMultimap.create(), MultimapBuilder.treeKeys().arrayListValues().build(),
                Multimaps.synchronizedMultimap(HashMultimap.create()));
        for (Multimap<String, String> taken : all) {
            assertThat(ObjectContent.of(taken)).doesNotContain("north", "tea");
            taken.put("north", "tea");
            assertThat(ObjectContent.of(taken)).contains("north", "tea");
        }
    }
}
