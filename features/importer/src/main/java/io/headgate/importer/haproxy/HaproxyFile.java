package io.headgate.importer.haproxy;

import io.headgate.importer.source.SourceFiles;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A parsed configuration, with access to the files that it names.
 *
 * @param sections in source order, with all {@code global} sections merged into one
 * @param backends the sections that can have servers, by name
 * @param directory where relative file names start
 * @param trackers the actions {@code track-sc0} to {@code track-sc2} that occur, if any rule reads a rate
 * @param lists the lines of the files that have been read, by name
 * @param longLists the conditions that have been made of long lists, by their rule, ACL and sample
 */
record HaproxyFile(
        HaproxySection global,
        List<HaproxySection> sections,
        Map<String, List<HaproxySection>> backends,
        Map<String, String> environment,
        Path directory,
        SourceFiles files,
        SampleMaps maps,
        Set<String> trackers,
        Map<Path, List<String>> lists,
        Map<List<Object>, AclCondition> longLists) {

    List<HaproxySection> sections(String... kinds) {
        return sections.stream()
                .filter(section -> List.of(kinds).contains(section.kind()))
                .toList();
    }

    /** Returns the {@code backend} or {@code listen} section of this name, unless it is disabled. */
    Optional<HaproxySection> backend(String name) {
        return backends.getOrDefault(name, List.of()).stream()
                .filter(section -> section.use("disabled").isEmpty())
                .findFirst();
    }

    Path path(String name, HaproxyDirective from) {
        try {
            return directory.resolve(name);
        } catch (InvalidPathException _) {
            throw from.error(name + " is not a valid file name");
        }
    }

    /** Resolves a name against a global setting such as {@code crt-base}. */
    Path path(String baseKeyword, String name, HaproxyDirective from) {
        Optional<HaproxyDirective> base = global.use(baseKeyword).filter(_ -> !name.startsWith("/"));
        return path(base.map(line -> line.word(1) + "/").orElse("") + name, from);
    }

    /** Returns whether a rule has this action, and the output has a use for its counter. */
    boolean tracks(String action) {
        return trackers.contains(action);
    }

    /** Returns the content of a file, unless it is not on this machine. */
    Optional<String> read(String name, HaproxyDirective from) {
        return find(name, from).map(file -> files.include(file, from.entry().at(), 1));
    }

    /** A copy of a configuration has the files that it names in its own directory, or in the one above. */
    private Optional<Path> find(String name, HaproxyDirective from) {
        Path file = path(name, from);
        if (Files.isRegularFile(file)) {
            return Optional.of(file);
        }
        Optional<Path> copy = IntStream.range(1, name.startsWith("/") ? file.getNameCount() : 0)
                .mapToObj(start -> file.subpath(start, file.getNameCount()))
                .flatMap(end -> Stream.of(directory.resolve(end), directory.resolveSibling(end)))
                .filter(Files::isRegularFile)
                .findFirst();
        copy.ifPresent(found -> from.entry().differs(name + " does not exist, so " + found + " was read."));
        return copy;
    }

    /** Returns the lines of a list of patterns or of a map, without comments and empty lines, and reports the copy. */
    Optional<List<String>> lines(String name, HaproxyDirective from) {
        Optional<Path> found = find(name, from);
        found.ifPresent(file -> from.entry().differs(SourceFiles.copied(file)));
        return found.map(file -> lists.computeIfAbsent(
                file,
                _ -> files.include(file, from.entry().at(), 1)
                        .lines()
                        .map(String::strip)
                        .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                        .toList()));
    }
}
