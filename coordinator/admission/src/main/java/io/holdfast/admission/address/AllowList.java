package io.holdfast.admission.address;

import io.holdfast.auth.AddressBlock;
import io.holdfast.engine.operations.HostName;
import io.holdfast.protocol.CleanText;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * The addresses that participants may have. A client that can register a branch makes this server send requests; the list keeps them away
 * from addresses that only this machine can reach. Immutable.
 */
public final class AllowList {

    /** The default. */
    public static final List<String> LOOPBACK = List.of("127.0.0.0/8", "::1/128");

    private final Set<String> hosts = new HashSet<>();
    private final List<AddressBlock> blocks = new ArrayList<>();

    private AllowList(List<String> entries) {
        for (String entry : entries) {
            add(entry.strip());
        }
    }

    /**
     * @param entries host names, IP addresses (IPv6 with or without brackets) and CIDR blocks
     * @throws IllegalArgumentException if an entry is none of these; the message says what is allowed
     */
    public static AllowList parse(List<String> entries) {
        return new AllowList(entries);
    }

    private void add(String entry) {
        int slash = entry.indexOf('/');
        String base = slash < 0 ? entry : entry.substring(0, slash);
        InetAddress address = IpLiteral.of(unbracketed(base));
        if (address != null) {
            try {
                blocks.add(AddressBlock.of(address, slash < 0 ? null : entry.substring(slash + 1)));
            } catch (IllegalArgumentException e) {
                throw problem(entry, String.valueOf(e.getMessage()));
            }
        } else if (slash < 0 && HostName.isValid(entry)) {
            hosts.add(spelledAsOne(entry));
        } else {
            throw problem(entry, "a host name, an IP address or a CIDR block such as 10.0.0.0/8");
        }
    }

    /** Whether a host may be called regardless of its addresses. */
    public boolean allowsHost(String host) {
        return hosts.contains(spelledAsOne(host));
    }

    /** Ignores case and a final dot, which only marks the name as complete. */
    private static String spelledAsOne(String host) {
        return (host.endsWith(".") ? host.substring(0, host.length() - 1) : host).toLowerCase(Locale.ROOT);
    }

    /** Whether an address may be called regardless of the name. */
    public boolean allowsAddress(InetAddress address) {
        return blocks.stream().anyMatch(block -> block.contains(address));
    }

    private static String unbracketed(String text) {
        return text.startsWith("[") && text.endsWith("]") ? text.substring(1, text.length() - 1) : text;
    }

    private static IllegalArgumentException problem(String entry, String allowed) {
        return new IllegalArgumentException(
                "allow=" + CleanText.of(entry, 200) + " is not allowed; allowed: " + allowed);
    }
}
