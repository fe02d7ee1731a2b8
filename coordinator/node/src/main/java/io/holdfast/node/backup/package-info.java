/** Backups of a running server, and their restore into a data directory. Decisions behind it: docs/internals/adr/0006-backup.md. */
@NullMarked
package io.holdfast.node.backup;

import org.jspecify.annotations.NullMarked;
