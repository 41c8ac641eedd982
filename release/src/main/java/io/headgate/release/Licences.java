package io.headgate.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.jar.JarFile;
import java.util.regex.Pattern;

/**
 * Collects the licence files of every package: Headgate's licence, a list of third-party jars with their licences, and
 * the licence texts.
 */
final class Licences {
    private static final Pattern TEXT = Pattern.compile("(?:META-INF/(?:license/)?)?(?<name>(?:LICENSE|NOTICE)[^/]*)");

    private final Path root;
    /** By what a jar's name begins with. */
    private final SortedMap<String, String> known = new TreeMap<>();

    /** @param root folder of the checkout */
    Licences(Path root) throws IOException {
        this.root = root;
        for (String line : Files.readAllLines(root.resolve("release/licences/jars"))) {
            if (!line.isBlank() && !line.startsWith("#")) {
                String[] row = line.split(" ", 2);
                known.put(row[0], row[1]);
            }
        }
    }

    /** A list of the jars, the texts that they bring, and the texts of those that should and do not. */
    PackageTree of(SortedMap<String, Path> jars) throws IOException {
        PackageTree tree = new PackageTree()
                .folder("", root.resolve("release/licences"))
                .file("LICENSE", root.resolve("LICENSE"))
                .text("jars", list(jars.keySet()));
        for (var jar : jars.entrySet()) {
            try (var file = new JarFile(jar.getValue().toFile())) {
                for (var entry : file.stream().toList()) {
                    var text = TEXT.matcher(entry.getName());
                    if (text.matches()) {
                        tree.bytes(
                                jar.getKey().replace(".jar", "") + "/" + text.group("name"),
                                file.getInputStream(entry).readAllBytes());
                    }
                }
            }
        }
        return tree;
    }

    /** @throws IOException for a jar whose licence is not known: it may not be passed on by mistake */
    String list(Collection<String> jars) throws IOException {
        var list = new StringBuilder("Headgate itself is under Apache-2.0; its text is in the file LICENSE.\n\n");
        for (String jar : jars) {
            if (!jar.startsWith("headgate-")) {
                list.append(jar).append(": ").append(licence(jar)).append('\n');
            }
        }
        return list.toString();
    }

    /** By the longest beginning of its name that is known. */
    private String licence(String jar) throws IOException {
        String licence = "";
        for (var row : known.entrySet()) {
            if (jar.startsWith(row.getKey())) {
                licence = row.getValue();
            }
        }
        if (licence.isEmpty()) {
            throw new IOException(jar + ": unknown licence. Add a row to release/licences/jars.");
        }
        return licence;
    }
}
