package io.holdfast.auth;

import com.linecorp.armeria.common.SessionProtocol;
import io.holdfast.config.ConfigException;
import io.holdfast.config.ConfigKey;
import io.netty.util.NetUtil;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The networks whose hosts may run transactions without a token.
 *
 * @param blocks          empty if every caller needs the token
 * @param allowsPlaintext whether these hosts may also connect to a TLS port without TLS
 */
public record TrustedNetworks(List<AddressBlock> blocks, boolean allowsPlaintext) {

    public static final TrustedNetworks NONE = new TrustedNetworks(List.of(), false);

    private static final String ALLOWED = "an IP address or a CIDR block, such as 10.0.0.0/8 or fd00::/8";
    /** The length of {@code ::ffff:0:0/96}, the block of IPv4-mapped addresses. */
    private static final int MAPPED_PREFIX_BITS = 96;
    private static final int IPV6_BITS = 128;

    public TrustedNetworks {
        blocks = List.copyOf(blocks);
    }

    /** @throws ConfigException if an entry is neither an IP address nor a CIDR block, or plaintext is allowed for no network */
    public static TrustedNetworks parse(ConfigKey setting, List<String> entries, boolean allowsPlaintext) {
        if (allowsPlaintext && entries.isEmpty()) {
            throw new ConfigException("plaintext is enabled for trusted networks, but " + setting.key()
                    + " lists none; allowed: " + ALLOWED, setting);
        }
        List<AddressBlock> blocks = new ArrayList<>();
        for (String entry : entries) {
            try {
                blocks.add(block(entry.strip()));
            } catch (IllegalArgumentException e) {
                throw ConfigException.of(setting, entry, String.valueOf(e.getMessage()));
            }
        }
        return new TrustedNetworks(blocks, allowsPlaintext);
    }

    private static AddressBlock block(String entry) {
        int slash = entry.indexOf('/');
        String text = slash < 0 ? entry : entry.substring(0, slash);
        String prefix = slash < 0 ? null : entry.substring(slash + 1);
        InetAddress base = NetUtil.createInetAddressFromIpAddressString(text);
        boolean isIpv6Notation = text.contains(":");
        // Other tools read leading zeros as octal, and a zone would be ignored.
        if (base == null || text.contains("%") || (!isIpv6Notation && !base.getHostAddress().equals(text))) {
            throw new IllegalArgumentException(ALLOWED);
        }
        if (prefix != null && isIpv6Notation && base instanceof Inet4Address) {
            int bits = prefix.matches("[0-9]{1,3}") ? Integer.parseInt(prefix) : 0;
            if (bits < MAPPED_PREFIX_BITS || bits > IPV6_BITS) {
                throw new IllegalArgumentException("a prefix length from 96 to 128 for an IPv4-mapped address");
            }
            return new AddressBlock(base, bits - MAPPED_PREFIX_BITS);
        }
        return AddressBlock.of(base, prefix);
    }

    /** @throws ConfigException if networks are listed without a token, in which case every caller would have full access */
    public void requireToken(ConfigKey setting, @Nullable AccessToken token) {
        if (token == null && !blocks.isEmpty()) {
            throw new ConfigException(setting.key() + " requires a token, which protects the operations that trusted"
                    + " networks may not use; set --token-file", setting);
        }
    }

    /** An IPv4-mapped address counts as the IPv4 address that it contains. */
    public boolean contains(InetAddress address) {
        InetAddress unmapped = unmapped(address);
        for (AddressBlock block : blocks) {
            if (block.contains(unmapped)) {
                return true;
            }
        }
        return false;
    }

    private static InetAddress unmapped(InetAddress address) {
        try {
            return address instanceof Inet4Address ? address : InetAddress.getByAddress(address.getAddress());
        } catch (UnknownHostException e) {
            throw new IllegalStateException("an IPv6 address has 16 bytes", e);
        }
    }

    /** Returns the protocols that a port must accept. */
    public List<SessionProtocol> protocols(boolean hasTls) {
        if (!hasTls) {
            return List.of(SessionProtocol.HTTP);
        }
        return allowsPlaintext ? List.of(SessionProtocol.HTTPS, SessionProtocol.HTTP) : List.of(SessionProtocol.HTTPS);
    }
}
