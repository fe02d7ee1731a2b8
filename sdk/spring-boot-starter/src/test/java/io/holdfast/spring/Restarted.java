package io.holdfast.spring;

import io.holdfast.api.Branch;
import io.holdfast.api.Cancel;
import io.holdfast.api.Confirm;
import io.holdfast.api.Try;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** An application whose classes come from a class loader of their own, as with devtools. */
@Configuration(proxyBeanMethods = false)
public class Restarted {

    /** Its contract. */
    @Branch("tea")
    public interface Tea {
        @Try
        void brew(int cups);

        @Confirm
        void serve(int cups);

        @Cancel
        void pour(int cups);
    }

    /** Its participant. */
    public static final class Kitchen implements Tea {
        @Override
        public void brew(int cups) {
        }

        @Override
        public void serve(int cups) {
        }

        @Override
        public void pour(int cups) {
        }
    }

    @Bean
    Tea tea() {
        return new Kitchen();
    }
}
