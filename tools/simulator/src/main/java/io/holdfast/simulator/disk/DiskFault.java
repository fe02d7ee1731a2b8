package io.holdfast.simulator.disk;

/** How a {@link FakeDisk} fails an operation. */
public enum DiskFault {
    /**
     * EIO. As on Linux, the page cache then contains the written data and counts it as clean, although the disk may
     * never get it: a later sync succeeds and changes nothing.
     */
    WRITE_ERROR,
    /** ENOSPC: part of a write may have happened; a file is not created. */
    DISK_FULL
}
