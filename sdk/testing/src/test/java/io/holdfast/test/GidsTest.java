package io.holdfast.test;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Holdfast;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.RepeatedTest;

/** A database can keep the fence rows of an earlier test coordinator, which would skip the calls of a repeated gid. */
@HoldfastTest
class GidsTest {

    private static final Set<String> USED = new HashSet<>();

    @RepeatedTest(2)
    void eachCoordinatorIssuesOtherGids(Holdfast holdfast) {
        String gid = holdfast.tcc().run(() -> {
        }).gid();

        assertThat(gid).isNotEmpty().isNotIn(USED);
        USED.add(gid);
    }
}
