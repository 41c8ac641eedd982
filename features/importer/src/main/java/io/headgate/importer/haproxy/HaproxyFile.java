package io.headgate.importer.haproxy;

import io.headgate.configuration.yaml.TextRule;
import io.headgate.importer.haproxy.syntax.HaproxyDirective;
import io.headgate.importer.haproxy.syntax.HaproxySection;
import io.headgate.importer.source.Ledger;
import io.headgate.importer.source.SourceException;
import io.headgate.importer.source.SourceFiles;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A parsed configuration, with access to the files that it names.
 *
 * @param sections in source order, with all {@code global} sections merged into one
 * @param backends the sections that can have servers, by name
 * @param directory where relative file names start
 * @param counterRules the rules that track a key or increment {@code gpc0}, if any rule reads a counter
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
        Ledger ledger,
        SampleMaps maps,
        List<ProxyRule> counterRules,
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
            Path path = directory.resolve(name);
            if (!TextRule.FILE.accepts(path.toString())) {
                throw from.error("a file name is too long");
            }
            return path;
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
        return action.startsWith("track-sc")
                && counterRules.stream().anyMatch(rule -> rule.action().is(action));
    }

    /** Returns the content of a page, unless it is not on this machine or is no text. */
    Optional<String> page(String name, HaproxyDirective from) {
        try {
            return findPage(name, from)
                    .map(file -> files.include(file, from.entry().at(), 1));
        } catch (SourceException _) {
            return Optional.empty();
        }
    }

    /** Unlike a list of clients, a page may be taken from a subdirectory of another name, if only one has it. */
    Optional<Path> findPage(String name, HaproxyDirective from) {
        Optional<Path> found = find(name, from);
        String last = name.replaceFirst(".*/", "");
        if (found.isPresent()
                || !last.matches("\\w[\\w.-]*")
                || LocalReplies.STOCK_PAGE.matcher(name).matches()) {
            return found;
        }
        try {
            List<Path> copies = files.find(directory, "*/" + last, from.entry().at());
            found = copies.stream().filter(_ -> copies.size() == 1).findFirst();
        } catch (SourceException _) {
            return Optional.empty();
        }
        found.ifPresent(copy -> from.entry().differs(name + " does not exist, so " + copy + " was read."));
        return found;
    }

    /** A copy of a configuration has the files that it names in its own directory, or in the one above. */
    Optional<Path> find(String name, HaproxyDirective from) {
        Path file = path(name, from);
        if (Files.isRegularFile(file)) {
            return Optional.of(file);
        }
        Path written = Path.of(name).normalize();
        Optional<Path> copy = IntStream.range(0, written.getNameCount())
                .mapToObj(start -> written.subpath(start, written.getNameCount()))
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
