package io.headgate.tools;

import java.net.URL;
import java.net.URLClassLoader;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * The class loader of javac's plugins in the Maven profile {@code checks}, where {@code -XDprocloader} names it.
 *
 * <p>By default javac loads Error Prone and NullAway into a new class loader for each of some ninety compilations, and
 * the JVM interprets and compiles them again each time. This loader delegates to one that is kept, which halves the
 * compile time. Each of Maven's threads has its own, so the plugins never run concurrently on shared state.
 *
 * <p>{@link Verify} puts this class on the boot class path of Maven's JVM, so it must consist of one class file. If
 * javac does not find it, the build is slower but checks the same.
 */
public final class ReusedPluginLoader extends ClassLoader {
    private static final ThreadLocal<Map<String, ClassLoader>> BY_PATH = ThreadLocal.withInitial(HashMap::new);

    /** Called by javac, with the processor path and its own class loader. */
    public ReusedPluginLoader(URL[] path, ClassLoader parent) {
        super(BY_PATH.get().computeIfAbsent(Arrays.toString(path), _ -> new URLClassLoader(path, parent)));
    }
}
