package driver;

import java.io.EOFException;
import java.io.UncheckedIOException;
import org.springframework.context.ApplicationContext;
import org.springframework.http.converter.StringHttpMessageConverter;
import org.springframework.test.web.servlet.request.MockMvcRequestBuilders;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** A controller whose outgoing connection breaks. */
@RestController
public class BrokenCalls {

    /** Takes a path, and returns the status of its response. */
    static Object call(ApplicationContext beans, String... path) throws Exception {
        return MockMvcBuilders.standaloneSetup(new BrokenCalls()).setMessageConverters(new StringHttpMessageConverter())
                .build().perform(MockMvcRequestBuilders.post(path[0])).andReturn().getResponse().getStatus();
    }

    @PostMapping("/uncaught")
    void fail() throws EOFException {
        throw new EOFException();
    }

    @PostMapping("/rethrown")
    void failUnchecked() {
        throw new UncheckedIOException(new EOFException());
    }

    @PostMapping("/handled")
    void decline() {
        throw new IllegalStateException(new EOFException());
    }

    @ExceptionHandler
    void rethrow(UncheckedIOException failure) {
        throw failure;
    }

    @ExceptionHandler
    void ignore(IllegalStateException failure) {
    }
}
