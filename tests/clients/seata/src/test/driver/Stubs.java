package driver;

import feign.Feign;
import feign.RequestLine;
import feign.Response;
import java.util.Map;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Update;
import org.apache.seata.spring.annotation.GlobalLock;
import org.apache.seata.spring.annotation.GlobalTransactional;
import org.apache.seata.tm.api.transaction.Propagation;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.context.ApplicationContext;
import org.springframework.test.util.ReflectionTestUtils;

/** Annotated methods that MyBatis or Feign implements. */
public interface Stubs {

    @GlobalTransactional
    @Update("${value}")
    @RequestLine("POST")
    void required(String sql);

    @GlobalTransactional(propagation = Propagation.NOT_SUPPORTED)
    @Update("${value}")
    @RequestLine("POST")
    void suspended(String sql);

    @GlobalTransactional(propagation = Propagation.REQUIRES_NEW)
    @Update("${value}")
    @RequestLine("POST")
    void separate(String sql);

    @GlobalLock
    @Update("${value}")
    @RequestLine("POST")
    void locked(String sql);

    /** Takes the library, the method and its statement. */
    static Object run(ApplicationContext beans, String... arguments) throws Exception {
        Stubs stubs = arguments[0].equals("feign")
                ? Feign.builder()
                        .client((request, options) -> Response.builder().request(request).status(200).headers(Map.of())
                                .build())
                        .target(Stubs.class, "http://unused")
                : mapper(beans.getBean(Databases.class).source("orders"));
        ReflectionTestUtils.invokeMethod(stubs, arguments[1], arguments[2]);
        return "done";
    }

    private static Stubs mapper(DataSource source) throws Exception {
        SqlSessionFactoryBean factory = new SqlSessionFactoryBean();
        factory.setDataSource(source);
        SqlSessionTemplate session = new SqlSessionTemplate(factory.getObject());
        session.getConfiguration().addMapper(Stubs.class);
        return session.getMapper(Stubs.class);
    }
}
