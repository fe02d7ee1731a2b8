/** The client's part of the health report: its options, output formats and support bundle. */
@NullMarked
package io.holdfast.cli.doctor;

import org.jspecify.annotations.NullMarked;
