package io.holdfast.ingress.http;

import com.linecorp.armeria.common.FlagsProvider;

/**
 * Allows queries that contain {@code ../}: a gid may contain it, and no parameter of this server names a file. The framework finds this
 * class as a service.
 */
public final class QueryFlags implements FlagsProvider {

    @Override
    public int priority() {
        return 0;
    }

    @Override
    public Boolean allowDoubleDotsInQueryString() {
        return true;
    }
}
