package io.holdfast.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.etcd.EtcdAddress.Credentials;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EtcdAddressTest {

    @Test
    void passwordMayContainDelimiters() {
        EtcdAddress address = EtcdAddress.parse("etcds://root:a@b/c?d:e+%25@one,[::1]:12379/x?ca=ca.pem", name -> null);

        assertThat(address.credentials()).isEqualTo(new Credentials("root", "a@b/c?d:e+%")).hasToString("(hidden)");
        assertThat(address.path()).isEqualTo("x");
        assertThat(address).hasToString("etcds://one:2379,[::1]:12379");
    }

    @Test
    void environmentSuppliesOmittedCredentials() {
        Map<String, String> environment = Map.of("HOLDFAST_ETCD_USER", "ann", "HOLDFAST_ETCD_PASSWORD", "p%");

        assertThat(EtcdAddress.parse("etcd://one", environment::get).credentials())
                .isEqualTo(new Credentials("ann", "p%"));
        assertThat(EtcdAddress.parse("etcd://bob@one", environment::get).credentials())
                .isEqualTo(new Credentials("bob", "p%"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"http://root:s3cret@one", "etcd://root:s3cret", "etcd://s3cret@one",
            "etcd://root:s3cret%@one",
            "etcd://root:s3cret@one:99999", "etcd://root:s3cret@,", "etcds://one?password=s3cret",
            "etcd://root:s3cret@one?ca=ca.pem", "etcds://root:s3cret@one?cert=c.pem"})
    void errorsDoNotRevealThePassword(String text) {
        assertThatThrownBy(() -> EtcdAddress.parse(text, name -> null)).hasMessageStartingWith("invalid etcd address")
                .hasMessageNotContaining("s3cret").hasNoCause();
    }
}
