package example.dubbo;

import java.util.Objects;
import org.apache.dubbo.common.constants.CommonConstants;
import org.apache.dubbo.common.extension.Activate;
import org.apache.dubbo.rpc.Filter;
import org.apache.dubbo.rpc.Invocation;
import org.apache.dubbo.rpc.Invoker;
import org.apache.dubbo.rpc.Result;

/** Replaces an attachment before the provider sees it, to simulate other senders. */
@Activate(group = CommonConstants.PROVIDER)
public final class AlteringFilter implements Filter {
    /** Names the attachment to replace. */
    static final String ALTER = "alter";

    @Override
    public Result invoke(Invoker<?> invoker, Invocation invocation) {
        String name = invocation.getAttachment(ALTER);
        if (name != null) {
            invocation.setAttachment(name, "other" + Objects.requireNonNull(invocation.getAttachment(name)));
        }
        return invoker.invoke(invocation);
    }
}
