package driver;

import java.util.concurrent.Callable;
import org.apache.seata.spring.annotation.GlobalLock;
import org.apache.seata.spring.annotation.GlobalTransactional;

/** Runs work under Seata's annotations. */
public class Boundaries {

    @GlobalTransactional(name = "conformance", rollbackFor = Exception.class)
    public String transactional(Callable<String> work) throws Exception {
        return work.call();
    }

    @GlobalLock
    public String locked(Callable<String> work) throws Exception {
        return work.call();
    }
}
