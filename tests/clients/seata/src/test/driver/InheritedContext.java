package driver;

import java.util.HashMap;
import java.util.Map;
import org.apache.seata.core.context.ContextCore;
import org.apache.seata.core.context.RootContext;
import org.springframework.context.ApplicationContext;
import org.springframework.test.util.ReflectionTestUtils;

/** Replaces the client's context by one that new threads inherit. */
final class InheritedContext implements ContextCore {

    private final ThreadLocal<Map<String, Object>> entries = new InheritableThreadLocal<>();

    /** Takes an xid, and binds it. */
    static Object bind(ApplicationContext beans, String... xid) {
        Object original = ReflectionTestUtils.getField(RootContext.class, "CONTEXT_HOLDER");
        ReflectionTestUtils.setField(RootContext.class, "CONTEXT_HOLDER", new InheritedContext());
        try {
            RootContext.bind(xid[0]);
            return RootContext.unbind();
        } finally {
            ReflectionTestUtils.setField(RootContext.class, "CONTEXT_HOLDER", original);
        }
    }

    @Override
    public Object put(String key, Object value) {
        return entries().put(key, value);
    }

    @Override
    public Object get(String key) {
        return entries().get(key);
    }

    @Override
    public Object remove(String key) {
        return entries().remove(key);
    }

    @Override
    public Map<String, Object> entries() {
        if (entries.get() == null) {
            entries.set(new HashMap<>());
        }
        return entries.get();
    }
}
