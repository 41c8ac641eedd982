package io.headgate.importer.nginx.syntax;

import io.headgate.importer.source.Ledger;
import io.headgate.importer.source.SourceFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the files of an {@code include}. The configuration may be a copy whose includes name the original directory.
 * The copy of {@code /opt/web/conf/sites/a.conf} is then the longest end of that path that exists beside the main file,
 * such as {@code sites/a.conf}. Confined to one import.
 */
final class IncludeResolver {
    private static final Set<String> SITE_DIRECTORIES = Set.of("sites-available", "sites-enabled", "conf.d", "http.d");
    private static final Pattern SITES =
            Pattern.compile("(conf|http)\\.d|(site|server|vhost|stream)s?([-_](enabled|available)|(\\.conf)?\\.d)?");
    private static final List<Path> USUAL_PREFIXES = List.of(Path.of("/etc/nginx"), Path.of("/usr/local/nginx/conf"));

    private final SourceFiles files;
    private final Path main;
    private final Path prefix;

    /** The directories that are known to be copied, with their copies. */
    private final Map<Path, Path> copies = new LinkedHashMap<>();

    /** The original of each file that was found by its name. One copy cannot stand for two files. */
    private final Map<Path, Path> originals = new HashMap<>();

    private boolean hasFoundOwnFile;

    /** Whether an include has shown which directory the copy stands for. */
    private boolean isOriginalKnown;

    IncludeResolver(Path main, SourceFiles files) {
        this.files = files;
        this.main = absolute(main);
        Path directory = main.resolveSibling("");
        boolean isSite =
                SITE_DIRECTORIES.contains(String.valueOf(absolute(directory).getFileName()));
        prefix = isSite ? directory.resolve("..").normalize() : directory;
        USUAL_PREFIXES.forEach(usual -> copies.put(usual, prefix));
    }

    private static Path absolute(Path path) {
        return path.toAbsolutePath().normalize();
    }

    Path prefix() {
        return prefix;
    }

    /** Returns the files of a pattern in nginx's order, and reports on the entry where it assumes a copy. */
    List<Path> find(String pattern, Ledger.Entry include) {
        List<Path> found = search(pattern, include);
        hasFoundOwnFile |= found.stream().anyMatch(path -> absolute(path).startsWith(absolute(prefix)));
        return found;
    }

    private List<Path> search(String pattern, Ledger.Entry include) {
        // This also rejects a malformed name.
        List<Path> asWritten = matches(prefix, pattern, include);
        Path name = Path.of(pattern).normalize();
        // In a copy, an absolute include means the copy, even if this machine has such a file.
        for (Map.Entry<Path, Path> copy : List.copyOf(copies.entrySet())) {
            List<Path> found = name.startsWith(copy.getKey())
                    ? inCopy(copy.getValue(), copy.getKey().relativize(name), include)
                    : List.of();
            if (!found.isEmpty()) {
                if (!USUAL_PREFIXES.contains(copy.getKey())) {
                    reportCopy(include, copy.getKey(), copy.getValue());
                }
                isOriginalKnown = true;
                return found;
            }
        }
        isOriginalKnown |= name.startsWith(absolute(prefix)) && !asWritten.isEmpty();
        return !asWritten.isEmpty()
                        || (SourceFiles.isGlob(pattern) && directory(name).isPresent())
                ? asWritten
                : byLongestEnd(name, include);
    }

    private List<Path> byLongestEnd(Path name, Ledger.Entry include) {
        int count = name.getNameCount();
        for (int start = 0; start < count; start++) {
            Path end = name.subpath(start, count);
            if (SourceFiles.isGlob(end.getName(0).toString())) {
                // A pattern without its directory would match unrelated files.
                break;
            }
            if (isOriginalKnown && end.getNameCount() == 1 && name.getParent() != null) {
                // The file of that name in the copy belongs to another directory.
                break;
            }
            Path original = start == 0 ? Path.of("") : name.subpath(0, start);
            original = name.isAbsolute() ? Path.of("/").resolve(original) : prefix.resolve(original);
            for (Path copy : bases(end.getNameCount() > 1)) {
                List<Path> found = inCopy(copy, end, include);
                if (!found.isEmpty()
                        && originals
                                .computeIfAbsent(absolute(copy.resolve(end)), _ -> name)
                                .equals(name)) {
                    if (name.isAbsolute() && start > 0 && end.getNameCount() > 1) {
                        copies.putIfAbsent(original, copy);
                        isOriginalKnown = true;
                    }
                    reportCopy(include, original, copy);
                    return found;
                }
            }
        }
        return List.of();
    }

    /** The main file may be in a subdirectory of the copy. A bare name is too weak a clue to leave its directory. */
    private List<Path> bases(boolean withParent) {
        return Stream.of(prefix, main.resolveSibling(""), withParent ? prefix.resolve("..") : prefix)
                .map(Path::normalize)
                .distinct()
                .toList();
    }

    private static void reportCopy(Ledger.Entry include, Path original, Path copy) {
        include.differs(
                "It is read from " + absolute(copy) + ", which is taken to be a copy of " + absolute(original) + ".");
    }

    private List<Path> inCopy(Path copy, Path pattern, Ledger.Entry include) {
        List<Path> found = matches(copy, pattern.toString(), include);
        return found.stream().map(IncludeResolver::absolute).anyMatch(main::equals) ? List.of() : found;
    }

    /** Also follows the links that name the original directory, as those in {@code sites-enabled} usually do. */
    private List<Path> matches(Path directory, String pattern, Ledger.Entry include) {
        Map<Path, Path> found = new TreeMap<>();
        files.find(directory, pattern, include.at()).forEach(file -> found.put(file, file));
        for (Path link : brokenLinks(directory.resolve(pattern))) {
            Path target = target(link);
            Path copy = target.getNameCount() < 2
                    ? link
                    : link.resolveSibling("..")
                            .resolve(target.subpath(target.getNameCount() - 2, target.getNameCount()))
                            .normalize();
            if (Files.isRegularFile(copy)) {
                found.put(link, copy);
                include.differs("The target of the link " + link.getFileName() + " is taken to be " + copy + ".");
            } else {
                include.unsupported("The target of the link " + link + " does not exist. Copy it here.");
            }
        }
        return new ArrayList<>(found.values());
    }

    private static List<Path> brokenLinks(Path pattern) {
        Path directory = pattern.resolveSibling("");
        String glob = "glob:" + String.valueOf(pattern.getFileName()).replace("{", "\\{");
        if (!SourceFiles.isGlob(glob) || !Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry -> Files.isSymbolicLink(entry) && !Files.exists(entry))
                    .filter(link -> !String.valueOf(link.getFileName()).startsWith(".")
                            && link.getFileSystem().getPathMatcher(glob).matches(link.getFileName()))
                    .sorted()
                    .toList();
        } catch (IOException | UncheckedIOException _) {
            return List.of();
        }
    }

    private static Path target(Path link) {
        try {
            return Files.readSymbolicLink(link);
        } catch (IOException _) {
            return link;
        }
    }

    /** Returns the places where the directory of a pattern would be. */
    private Stream<Path> places(Path pattern) {
        Path directory = pattern.resolveSibling("");
        return Stream.concat(
                Stream.of(prefix.resolve(directory)),
                copies.entrySet().stream()
                        .filter(copy -> directory.startsWith(copy.getKey()))
                        .map(copy -> copy.getValue().resolve(copy.getKey().relativize(directory))));
    }

    private Optional<Path> directory(Path pattern) {
        return places(pattern).filter(Files::isDirectory).findFirst();
    }

    /** Whether a pattern names a directory that by convention holds servers, such as {@code sites-enabled}. */
    static boolean namesSites(String pattern) {
        return SITES.matcher(String.valueOf(Path.of(pattern).resolveSibling("").getFileName()))
                .matches();
    }

    /**
     * Whether a pattern that matches nothing here may match files on nginx's machine, because its directory is missing.
     * A configuration that has come with other files is taken to have all of its subdirectories.
     */
    boolean mayMatchElsewhere(String pattern) {
        Path name = Path.of(pattern).normalize();
        return !SourceFiles.isGlob(name.resolveSibling("").toString())
                && directory(name).isEmpty()
                && !(hasFoundOwnFile
                        && places(name).anyMatch(place -> absolute(place).startsWith(absolute(prefix))));
    }
}
