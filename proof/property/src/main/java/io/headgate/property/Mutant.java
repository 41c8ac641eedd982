package io.headgate.property;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A class compiled with one change in its source, to check that tests notice the change. Immutable; thread-safe.
 *
 * <pre>{@code
 * Mutant mutant = Mutant.of(Path.of("src/main/java/demo/Door.java"), "isOpen && ", "");
 * Method mistakes = mutant.load(DoorFaults.class).getDeclaredMethod("mistakes");
 * }</pre>
 */
public final class Mutant {
    private final Map<String, byte[]> classes;

    private Mutant(Map<String, byte[]> classes) {
        this.classes = Map.copyOf(classes);
    }

    /**
     * Compiles one.
     *
     * @param source the class, as it is
     * @param from what stands in it exactly once
     * @param to what is to stand there
     * @throws IllegalArgumentException if {@code from} is not there once, or the result is no Java
     */
    public static Mutant of(Path source, String from, String to) throws IOException {
        String text = Files.readString(source);
        int places = text.split(Pattern.quote(from), -1).length - 1;
        if (places != 1) {
            throw new IllegalArgumentException(source + ": " + places + " times " + from + " (expected: once)");
        }
        String file = source.getFileName().toString();
        return new Mutant(InMemoryCompiler.classes(file.substring(0, file.lastIndexOf('.')), text.replace(from, to)));
    }

    /**
     * Reloads {@code user} with the mutant in place of the original class. All classes in and below the innermost
     * package that contains both are reloaded with it.
     */
    public Class<?> load(Class<?> user) throws ClassNotFoundException {
        return new Loader(user, classes).loadClass(user.getName());
    }

    /** Loads a package tree again, with some classes replaced. */
    private static final class Loader extends ClassLoader {
        private final String packagePrefix;
        private final Map<String, byte[]> changed;

        Loader(Class<?> user, Map<String, byte[]> changed) {
            super(user.getClassLoader());
            packagePrefix = commonPrefix(user.getPackageName() + ".", changed.keySet());
            this.changed = changed;
        }

        private static String commonPrefix(String prefix, Set<String> classNames) {
            if (classNames.stream().allMatch(name -> name.startsWith(prefix))) {
                return prefix;
            }
            int dot = prefix.lastIndexOf('.', prefix.length() - 2);
            if (dot < 0) {
                throw new IllegalArgumentException(
                        "mutant of " + classNames + " (expected: a class in or below the package " + prefix + "*)");
            }
            return commonPrefix(prefix.substring(0, dot + 1), classNames);
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith(packagePrefix)) {
                return super.loadClass(name, resolve);
            }
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                return loaded == null ? define(name) : loaded;
            }
        }

        private Class<?> define(String name) throws ClassNotFoundException {
            byte[] bytes = changed.get(name);
            if (bytes == null) {
                try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
                    if (in == null) {
                        throw new ClassNotFoundException(name);
                    }
                    bytes = in.readAllBytes();
                } catch (IOException e) {
                    throw new ClassNotFoundException(name, e);
                }
            }
            return defineClass(name, bytes, 0, bytes.length);
        }
    }
}
