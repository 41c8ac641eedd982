package io.headgate.server.testing;

import io.headgate.server.Main;
import io.headgate.testkit.PackedClassPath;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the command line that starts Headgate in its own process for a test. The JVM uses only the C1 compiler,
 * because the process exits before C2 would pay off. The class path comes from {@code CLASSPATH} or from the options.
 * With that of {@link PackedClassPath}, the process uses {@link TestAotCache}.
 */
public final class QuickJava {
    private QuickJava() {}

    /**
     * Returns the command line that starts Headgate.
     *
     * @param arguments of {@code headgate}
     */
    public static List<String> headgate(String... arguments) {
        return headgate(List.of(), arguments);
    }

    /**
     * Returns the command line that starts Headgate with these JVM options.
     *
     * @param options of java
     */
    public static List<String> headgate(List<String> options, String... arguments) {
        List<String> all = new ArrayList<>(TestAotCache.options());
        all.addAll(options);
        return uncached(all, arguments);
    }

    /** Like {@link #headgate}, without the AOT cache: for another class path, or to observe how classes load. */
    public static List<String> uncached(List<String> options, String... arguments) {
        List<String> words = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Dio.netty.jfr.enabled=false",
                "-XX:TieredStopAtLevel=1"));
        words.addAll(options);
        words.add(Main.class.getName());
        words.addAll(List.of(arguments));
        return List.copyOf(words);
    }

    /** The same behind a program that starts it, such as {@code ip netns exec}. */
    public static List<String> behind(List<String> starter, String... arguments) {
        List<String> words = new ArrayList<>(starter);
        words.addAll(headgate(arguments));
        return List.copyOf(words);
    }
}
