package io.headgate.release;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the shared libraries that programs need, so that an image can include them and a Debian package can depend on
 * their packages. Uses ldd and, if available, dpkg.
 */
final class SystemLibraries {
    private static final Pattern LOADED = Pattern.compile("^\\s.*?(?<path>/\\S+) \\(0x", Pattern.MULTILINE);
    private static final Pattern OWNED = Pattern.compile("^(?<name>[a-z0-9.+-]+)[^ ]*: ", Pattern.MULTILINE);
    private static final Pattern GLIBC = Pattern.compile("GLIBC_2\\.(?<minor>[0-9]{1,3})(?:\\.[0-9]+)?\0");

    private SystemLibraries() {}

    /**
     * The libraries that these programs and libraries load, by their paths as the linker looks for them, but none from
     * {@code except}.
     */
    static SortedSet<Path> of(Collection<Path> programs, Path except) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("ldd"));
        programs.forEach(program -> command.add(program.toString()));
        SortedSet<Path> found = new TreeSet<>();
        Matcher loaded = LOADED.matcher(output(command));
        while (loaded.find()) {
            Path path = Path.of(loaded.group("path")).normalize();
            if (!path.startsWith(except)) {
                found.add(path);
            }
        }
        return found;
    }

    /** The Debian packages that files came with; empty where dpkg is not there or knows none of them. */
    static SortedSet<String> packages(Collection<Path> files) throws IOException, InterruptedException {
        SortedSet<String> names = new TreeSet<>();
        if (!Files.isExecutable(Path.of("/usr/bin/dpkg-query"))) {
            return names;
        }
        List<String> command = new ArrayList<>(List.of("dpkg-query", "--search"));
        for (Path file : files) {
            // /lib may be a link to /usr/lib; dpkg knows a file by the one name or the other.
            command.add(file.toString());
            command.add(file.toRealPath().toString());
        }
        Matcher owned = OWNED.matcher(output(command));
        while (owned.find()) {
            names.add(owned.group("name"));
        }
        return names;
    }

    /** The least version of the GNU C library that these binaries ask for, such as 2.17. */
    static String glibc(Collection<Path> binaries) throws IOException {
        int minor = 0;
        for (Path binary : binaries) {
            Matcher asked = GLIBC.matcher(Files.readString(binary, StandardCharsets.ISO_8859_1));
            while (asked.find()) {
                minor = Math.max(minor, Integer.parseInt(asked.group("minor")));
            }
        }
        return "2." + minor;
    }

    /**
     * All that is said, whatever the exit code: both programs end with 1 when one of many files is not what they look
     * for.
     */
    private static String output(List<String> command) throws IOException, InterruptedException {
        var builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.environment().put("LC_ALL", "C");
        builder.environment().remove("LD_LIBRARY_PATH");
        Process process = builder.start();
        process.getOutputStream().close();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return said;
    }

    /** Programs and libraries in a folder, by what a file begins with. */
    static List<Path> binaries(Path folder) throws IOException {
        List<Path> binaries = new ArrayList<>();
        try (var files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                try (var in = Files.newInputStream(file)) {
                    byte[] begin = in.readNBytes(4);
                    if (begin.length == 4
                            && begin[0] == 0x7f
                            && begin[1] == 'E'
                            && begin[2] == 'L'
                            && begin[3] == 'F') {
                        binaries.add(file);
                    }
                }
            }
        }
        binaries.sort(Comparator.naturalOrder());
        return binaries;
    }
}
