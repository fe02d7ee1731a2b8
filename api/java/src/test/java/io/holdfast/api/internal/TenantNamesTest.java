package io.holdfast.api.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class TenantNamesTest {

    @Test
    void onlyAValidNameIsTheTenantOfAGid() {
        for (String name : List.of("a", "7", "Acme_eu.1-b", "x".repeat(32))) {
            assertThat(TenantNames.isValid(name)).as(name).isTrue();
            assertThat(TenantNames.of(name + ":order:1")).isEqualTo(name);
            assertThat(TenantNames.of(name)).isEmpty();
        }
        for (String name : List.of("", "a b", "é", "a/b", "x".repeat(33))) {
            assertThat(TenantNames.isValid(name)).as(name).isFalse();
            assertThat(TenantNames.of(name + ":1")).isEmpty();
        }
    }

    @Test
    void branchIdCarriesASwitchedTenant() {
        assertThat(TenantNames.ofBranchId(TenantNames.addToBranchId("stock.1", "acme"))).isEqualTo("acme");
        assertThat(TenantNames.ofBranchId("stock.1")).isNull();
        assertThat(TenantNames.ofBranchId("stock.1:tenant:")).isNull();
    }
}
