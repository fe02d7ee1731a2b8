package driver;

import static org.springframework.test.util.ReflectionTestUtils.invokeMethod;

import java.io.File;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.ArrayList;
import java.util.List;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.ClientHttpRequestInterceptor;
import org.springframework.mock.http.client.MockClientHttpRequest;

/** Passes requests through the interceptors of {@code propagators.xml}, without sending them. */
final class Propagators {

    private static ClassLoader libraries;

    private Propagators() {
    }

    static void rest(String method, String header, String url) throws Exception {
        MockClientHttpRequest request = new MockClientHttpRequest(HttpMethod.valueOf(method), URI.create(url));
        request.getHeaders().add(header, "value");
        ((ClientHttpRequestInterceptor) create("com.alibaba.cloud.seata.rest.SeataRestTemplateInterceptor"))
                .intercept(request, new byte[0], (sent, body) -> null);
    }

    static void feign(String method, String header, String url) throws Exception {
        Object request = create("feign.RequestTemplate");
        invokeMethod(request, "feignTarget", libraries.loadClass("feign.Target$HardCodedTarget")
                .getConstructor(Class.class, String.class).newInstance(Action.class, url));
        invokeMethod(request, "method", method);
        invokeMethod(request, "header", header, List.of("value"));
        invokeMethod(create("com.alibaba.cloud.seata.feign.SeataFeignRequestInterceptor"), "apply", request);
    }

    private static synchronized Object create(String className) throws Exception {
        if (libraries == null) {
            List<URL> jars = new ArrayList<>();
            for (String jar : System.getProperty("driver.propagators").split(File.pathSeparator)) {
                jars.add(new File(jar).toURI().toURL());
            }
            libraries = new URLClassLoader(jars.toArray(URL[]::new));
        }
        return libraries.loadClass(className).getConstructor().newInstance();
    }
}
