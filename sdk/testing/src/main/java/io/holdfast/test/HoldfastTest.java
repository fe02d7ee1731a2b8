package io.holdfast.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives the tests of a class a coordinator of their own, in this process and in virtual time. Test methods may have a parameter of type
 * {@link TestCoordinator}, or a {@link io.holdfast.client.Holdfast} that is connected with it. With Spring, the application is connected
 * with it too.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
@ExtendWith(HoldfastExtension.class)
public @interface HoldfastTest {
}
