package io.holdfast.proxy;

import com.linecorp.armeria.common.HttpMethod;
import io.holdfast.auth.AccessToken;
import io.holdfast.auth.DtmOperationClasses;
import io.holdfast.auth.OperationClass;
import io.holdfast.auth.OperationTable;
import io.holdfast.auth.TrustedNetworks;
import io.holdfast.migration.web.ListenOptions;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The listen options of the migration proxy, which can also admit trusted networks. */
final class RouteListenOptions extends ListenOptions {

    /** The proxy sends its own token to the engines, so this table is all that restricts a trusted peer. */
    private static final OperationTable OPERATIONS = DtmOperationClasses.TABLE
            .with(OperationClass.TRANSACTION, HttpMethod.POST, "/v1/", "requests", "requests/:gid/told")
            .with(OperationClass.TRANSACTION, Set.of(HttpMethod.GET, HttpMethod.HEAD), "/", "health");

    @Option(names = "--trust", paramLabel = "CIDR", split = ",", description = "Client networks that may run transactions without a token (default: none).")
    private @Nullable List<String> trust;

    @Option(names = "--trust-plaintext", description = "Lets trusted networks connect to a TLS port without TLS.")
    private boolean trustPlaintext;

    @Override
    protected TrustedNetworks trusted(@Nullable AccessToken token) {
        TrustedNetworks trusted = TrustedNetworks.parse(() -> "--trust", trust == null ? List.of() : trust,
                trustPlaintext);
        trusted.requireToken(() -> "--trust", token);
        return trusted;
    }

    @Override
    protected OperationTable operations() {
        return OPERATIONS;
    }
}
