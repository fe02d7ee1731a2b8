import java.net.URL;
import java.net.URLClassLoader;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Lets all compilations of a Maven build share one copy of Error Prone. By default, javac loads its plugins again for each compilation,
 * which discards their JIT-compiled code. The option {@code -XDprocloader} in pom.xml selects this class, and {@code ./holdfast test}
 * puts it on the boot class path. Without it, javac uses its default loader and runs the same checks.
 */
public final class SharedProcessorLoader extends ClassLoader {

    private static final Map<String, ClassLoader> LOADERS = new ConcurrentHashMap<>();

    public SharedProcessorLoader(URL[] path, ClassLoader parent) {
        super(LOADERS.computeIfAbsent(Arrays.toString(path), key -> new URLClassLoader(path, parent)));
    }
}
