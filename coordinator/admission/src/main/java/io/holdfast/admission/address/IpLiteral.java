package io.holdfast.admission.address;

import io.holdfast.engine.operations.IpSyntax;
import java.net.InetAddress;
import org.jspecify.annotations.Nullable;

/**
 * Reads IP addresses in their canonical form only. C libraries accept many other forms (octal, hexadecimal, a single number, fewer than
 * four parts), which can bypass filters, so they are not accepted here.
 */
final class IpLiteral {

    private IpLiteral() {
    }

    /** Reads an IPv4 or IPv6 address; an IPv4-mapped one becomes IPv4. Null if {@code text} is anything else. */
    static @Nullable InetAddress of(String text) {
        return IpSyntax.isV4(text) || IpSyntax.isV6(text) ? InetAddress.ofLiteral(text) : null;
    }
}
