package io.holdfast.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.config.ConfigException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TrustedNetworksTest {

    private static TrustedNetworks parse(String entry) {
        return TrustedNetworks.parse(() -> "--trust", List.of(entry), false);
    }

    @ParameterizedTest
    @CsvSource({"10.16.0.0/12,10.31.255.255,true", "10.16.0.0/12,10.32.0.0,false", "10.0.0.1,10.0.0.1,true",
            "10.0.0.1,10.0.0.2,false",
            "fd00::/8,fd12::1,true", "fd00::/8,fe00::1,false", "[::1],::1,true", "::/0,10.0.0.1,false",
            "0.0.0.0/0,::1,false", "10.0.0.0/8,::10.0.0.1,false",
            "::ffff:10.0.0.0/104,10.9.9.9,true", "::ffff:10.0.0.0/104,11.0.0.0,false", "::ffff:a00:1,10.0.0.1,true"})
    void matchesAddresses(String entry, String address, boolean expected) {
        assertThat(parse(entry).contains(InetAddress.ofLiteral(address))).isEqualTo(expected);
    }

    @Test
    void mappedPeerCountsAsIpv4() throws Exception {
        InetAddress mapped = Inet6Address.getByAddress(null,
                new byte[]{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, -1, -1, 10, 0, 0, 1}, 0);
        assertThat(parse("10.0.0.0/8").contains(mapped)).isTrue();
        assertThat(parse("::/0").contains(mapped)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "*", "localhost", "10.1", "010.0.0.1", "10.0.0.5/8", "10.0.0.0/", "10.0.0.0/33",
            "fd00::/129", "fe80::1%1", "::ffff:10.0.0.0/8", "10.0.0.1:80"})
    void rejectsAmbiguousEntries(String entry) {
        assertThatThrownBy(() -> parse(entry)).isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("--trust=" + entry + " is not allowed; allowed: a");
    }

    @Test
    void rejectsSettingsThatWouldHaveNoEffect() {
        assertThatThrownBy(() -> parse("::1").requireToken(() -> "--trust", null))
                .hasMessageContaining("--trust requires a token");
        assertThatThrownBy(() -> TrustedNetworks.parse(() -> "--trust", List.of(), true))
                .hasMessageContaining("--trust lists none");
    }
}
