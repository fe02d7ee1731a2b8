# For scripts that start Java: sets java_options, server_options and classpath. Expects the folder of the installation in home.
# shellcheck shell=sh disable=SC2034,SC2154 # they are used by the script that reads this one, and given by it

# Out of memory: the process ends at once, because its state may be wrong, and the log recovers from any end.
# Huge pages: a start with a million transactions uses a gigabyte of new memory. In pages of 4 KiB this can take longer than the rest of
# the start, above all in virtual machines. If the kernel has disabled huge pages, Java would print a warning into the JSON of a command.
# Inlining: a request runs through hundreds of small methods. With Java's own limits the compiler is busy with them for a minute and a half
# under load, and the result is slower than with these.
# Tenuring: a finished transaction stays in memory for a while. Java would copy it five times among the young objects, in pauses that were
# half as long again.
# Shared memory for jps and jstat: Java writes to it in each pause, and waits if the disk is busy with it. jcmd PID works without it.
java_options="-XX:FreqInlineSize=100 -XX:MaxInlineLevel=5 -XX:InlineSmallCode=1500
    -XX:+UseCompactObjectHeaders -XX:+ExitOnOutOfMemoryError
    -XX:MaxTenuringThreshold=1 -XX:+PerfDisableSharedMem -Xlog:pagesize=off
    --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow"
# On other systems, Java does not know this option and would refuse to start.
[ "$(uname -s)" != Linux ] || java_options="$java_options -XX:+UseTransparentHugePages"

# For servers, whose memory should follow their data. Java's defaults follow the size of the machine instead.
# The heap starts small, and the young generation stays small. The old one still grows to the maximum when transactions need it.
server_options="-XX:InitialRAMPercentage=0 -Xmn64m -XX:G1HeapRegionSize=4m -XX:GCTimeRatio=4 -XX:MinHeapFreeRatio=20 -XX:MaxHeapFreeRatio=40"
# The C library keeps what the compiler and RocksDB have freed, unless it is asked to return it.
[ "$(uname -s)" != Linux ] || server_options="$server_options -XX:TrimNativeHeapInterval=5000 -Xlog:trimnative=off"

# In the same order on every machine, because a start-up cache is valid for one class path only.
classpath=$(LC_ALL=C && export LC_ALL && printf ':%s' "$home"/lib/*.jar)
classpath=${classpath#:}
