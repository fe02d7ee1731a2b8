package io.holdfast.auth;

import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * A CIDR block. IPv4 and IPv6 are separate: {@code ::/0} contains no IPv4 address.
 *
 * @param base       the first address
 * @param prefixBits the number of leading bits that all addresses share
 */
public record AddressBlock(InetAddress base, int prefixBits) {

    /** @throws IllegalArgumentException if the prefix does not fit the address; the message states what is allowed */
    public AddressBlock {
        byte[] bytes = base.getAddress();
        if (prefixBits < 0 || prefixBits > bytes.length * 8) {
            throw new IllegalArgumentException("a prefix length from 0 to " + bytes.length * 8);
        }
        for (int i = prefixBits; i < bytes.length * 8; i++) {
            if (bit(bytes, i)) {
                throw new IllegalArgumentException(
                        "a CIDR block with no address bits set after the first " + prefixBits + " bits");
            }
        }
    }

    /**
     * @param prefix the text after the slash; null for a single address
     * @throws IllegalArgumentException if the prefix does not fit the address; the message states what is allowed
     */
    public static AddressBlock of(InetAddress base, @Nullable String prefix) {
        int addressBits = base.getAddress().length * 8;
        try {
            return new AddressBlock(base, prefix == null ? addressBits : Integer.parseInt(prefix));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("a prefix length from 0 to " + addressBits, e);
        }
    }

    public boolean contains(InetAddress address) {
        byte[] first = base.getAddress();
        byte[] other = address.getAddress();
        if (first.length != other.length) {
            return false;
        }
        for (int i = 0; i < prefixBits; i++) {
            if (bit(first, i) != bit(other, i)) {
                return false;
            }
        }
        return true;
    }

    private static boolean bit(byte[] bytes, int index) {
        return (bytes[index / 8] & (0x80 >> (index % 8))) != 0;
    }
}
