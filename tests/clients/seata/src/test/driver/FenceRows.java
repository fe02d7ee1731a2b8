package driver;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Date;
import javax.sql.DataSource;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/** Runs the periodic clean-up of the client's fence, whose class has moved in 2.0. */
final class FenceRows {

    private FenceRows() {
    }

    static Object cleanUp(ApplicationContext beans, String... none) throws ReflectiveOperationException {
        String current = "org.apache.seata.rm.fence.SpringFenceHandler";
        Class<?> handler = Class.forName(
                ClassUtils.isPresent(current, null) ? current : "org.apache.seata.rm.tcc.TCCFenceHandler");
        handler.getMethod("setDataSource", DataSource.class).invoke(null, Databases.pool("billing"));
        Method delete = handler.getMethod("deleteFenceByDate", Date.class);
        return delete.invoke(Modifier.isStatic(delete.getModifiers()) ? null : handler.getConstructor().newInstance(),
                new Date());
    }
}
