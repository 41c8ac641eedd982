package io.headgate.release;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The inputs that all packages of one {@code ./headgate package} run share.
 *
 * @param root folder of the checkout, with a build in it
 * @param version of all that is in it
 * @param time of every file in a package: the same for all builds, so that their bytes are
 * @param isLinux whether this machine is
 * @param architecture of this machine, as Debian and OCI call it
 * @param scratch an empty folder that goes when all is made
 */
record ReleaseInputs(Path root, String version, Instant time, boolean isLinux, String architecture, Path scratch) {

    static ReleaseInputs of(Path root, Path scratch) throws IOException {
        String pom = Files.readString(root.resolve("pom.xml"));
        return new ReleaseInputs(
                root,
                value(pom, "version"),
                Instant.parse(value(pom, "project.build.outputTimestamp")),
                System.getProperty("os.name", "").equals("Linux"),
                System.getProperty("os.arch", "").equals("aarch64") ? "arm64" : "amd64",
                scratch);
    }

    /** The first element of that name. */
    private static String value(String pom, String element) throws IOException {
        Matcher found =
                Pattern.compile("<" + Pattern.quote(element) + ">([^<]*)<").matcher(pom);
        if (!found.find()) {
            throw new IOException("pom.xml: no " + element);
        }
        return found.group(1);
    }

    /** A file of the checkout. */
    Path source(String path) {
        return root.resolve(path);
    }
}
