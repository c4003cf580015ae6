package dev.hone.config.io;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** These tests only classify; they open no connection. */
class PublicAddressesTest {
    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0", "127.8.9.1", "10.1.2.3", "172.31.255.255", "192.168.0.1", "169.254.7.7",
            "100.100.1.1",
            "224.0.0.1", "255.255.255.255", "::", "::1", "fe80::1", "fd00::7", "ff02::1", "::ffff:10.0.0.1",
            "::10.0.0.1",
            "64:ff9b::10.0.0.1", "2002:a00:1::", "2001:0:1::1"})
    void specialAddressesAreNotPublic(String address) {
        assertThat(PublicAddresses.isPublic(InetAddress.ofLiteral(address))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"11.0.0.1", "172.32.0.1", "100.128.0.1", "223.255.255.1", "2a00::1", "64:ff9b::11.0.0.1"})
    void othersArePublic(String address) {
        assertThat(PublicAddresses.isPublic(InetAddress.ofLiteral(address))).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"images.example.org, true", "example.org., true", "wiki, false", "a.localhost, false",
            "db.INTERNAL., false",
            "printer.local, false", "0x7f.1, false", "127.0.0.0x1, false"})
    void aProxyGetsOnlyPublicNames(String host, boolean expected) {
        assertThat(PublicAddresses.isPublicName(host)).isEqualTo(expected);
    }
}
