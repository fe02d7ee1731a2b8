package io.holdfast.cli.check;

import io.holdfast.admission.address.AddressGuard;
import io.holdfast.admission.address.AddressRejected;
import io.holdfast.admission.address.AllowList;
import io.holdfast.api.ErrorCode;
import io.holdfast.core.BranchSpec;
import io.holdfast.core.Payload;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;

/** The addresses that a check may use. It moves what it is given, so it stays on this machine unless it is told otherwise. */
final class Targets {

    private final AllowList allowed;
    private final AddressGuard guard;

    Targets(AllowList allowed, AddressGuard guard) {
        this.allowed = allowed;
        this.guard = guard;
    }

    /** @throws IllegalArgumentException if this address may not be used; the message says what is allowed */
    void require(String option, String url) {
        AddressRejected rejected = guard.check("check", List.of(new BranchSpec("01", url, url, Payload.EMPTY))).join();
        if (rejected != null && rejected.code() == ErrorCode.INVALID) {
            throw new IllegalArgumentException(option + ": " + rejected.getMessage());
        }
        String host;
        try {
            host = host(url);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    option + ": " + url + " is not a valid URL; the only supported placeholder is {op} in --url", e);
        }
        try {
            for (InetAddress address : InetAddress.getAllByName(host)) {
                if (!allowed.allowsHost(host) && !allowed.allowsAddress(address)) {
                    throw new IllegalArgumentException(option + ": " + host
                            + " is not an allowed host. The check modifies data; if this is a test instance, add --allow "
                            + host);
                }
            }
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(option + ": cannot resolve host " + host, e);
        }
    }

    private static String host(String url) {
        String host = String.valueOf(URI.create(url).getHost());
        return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
    }
}
