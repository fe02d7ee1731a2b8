/** Tests the starter with Apache Dubbo, from the package of an application. */
@NullMarked
package example.dubbo;

import org.jspecify.annotations.NullMarked;
