/** Integrates the router with Jakarta Servlet applications. */
@NullMarked
package io.holdfast.router.servlet;

import org.jspecify.annotations.NullMarked;
