package io.headgate.cli.cluster.seed;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.configuration.file.AllowedDirectories;
import io.headgate.configuration.file.CarriedFiles;
import io.headgate.configuration.file.ExposurePolicy;
import io.headgate.configuration.read.ReferencedFiles;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.configuration.yaml.EnvironmentTag;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.configuration.yaml.TextFile;
import io.headgate.configuration.yaml.YamlNode;
import io.headgate.configuration.yaml.YamlReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the {@code node.files} and {@code node.expose} with which a node accepts a configuration: exactly the paths
 * that it names and does not carry. The reader rejects each path that is not allowed at its position, so no list of
 * the keys that name paths is needed here.
 *
 * @param document the shared configuration, with the node file's overrides
 * @param file the node file
 * @param own the file name in the positions of the overrides
 */
record NamedPaths(YamlNode.Mapping document, Path file, String own, Path data, CarriedFiles carried) {
    static final List<Path> ANYWHERE = List.of(Path.of("/"));

    /** A node file has at most 64 KiB. */
    private static final int MAX_PATHS = 300;

    /** Returns the errors with which a node would reject the configuration; {@code files} is null if it is not set. */
    List<ConfigProblem> errors(@Nullable List<Path> files, List<Path> exposed) {
        ReferencedFiles confined = ReferencedFiles.beside(file, _ -> {})
                .within(files == null ? null : new AllowedDirectories(files, own))
                .exposing(new ExposurePolicy(new AllowedDirectories(exposed, own), List.of(data), List.of(), file))
                .carrying(carried);
        return ConfigReader.read(document, confined) instanceof ConfigResult.Invalid(var problems)
                ? problems.stream()
                        .filter(problem -> problem.severity() == ConfigProblem.Severity.ERROR)
                        .toList()
                : List.of();
    }

    /** Returns {@code node.files}. The configuration must be valid without that restriction. */
    List<Path> files() {
        return extend(List.of(file.resolveSibling("shared")), "node.files", paths -> errors(paths, ANYWHERE));
    }

    /** Likewise for {@code node.expose}. */
    List<Path> exposed() {
        return extend(List.of(), "node.expose", paths -> errors(ANYWHERE, paths));
    }

    private List<Path> extend(List<Path> initial, String key, Function<List<Path>, List<ConfigProblem>> check) {
        Map<SourcePosition, String> texts = new HashMap<>();
        scalars(document).forEach(scalar -> texts.put(scalar.at(), scalar.text()));
        Set<Path> paths = new LinkedHashSet<>(initial);
        for (var errors = check.apply(initial); !errors.isEmpty(); errors = check.apply(List.copyOf(paths))) {
            int before = paths.size();
            for (ConfigProblem error : errors) {
                String text = texts.get(error.at());
                if (text != null && error.kind() == ConfigProblem.Kind.FILE) {
                    paths.add(
                            file.resolveSibling(text.replaceFirst("^unix:", "")).normalize());
                }
            }
            if (paths.size() == before) {
                throw new ConfigRejectedException(
                        errors.stream().map(ConfigProblem::toString).toList());
            }
            if (paths.size() > MAX_PATHS) {
                throw new ConfigRejectedException(List.of(errors.getLast().at() + ": " + key + " would need more than "
                        + MAX_PATHS + " paths. Move files to " + file.resolveSibling("shared")
                        + ", or remove hosts until the node is converted."));
            }
        }
        return List.copyOf(paths);
    }

    static Stream<YamlNode.Scalar> scalars(YamlNode node) {
        return switch (node) {
            case YamlNode.Scalar scalar -> Stream.of(scalar);
            case YamlNode.Sequence sequence -> sequence.items().stream().flatMap(NamedPaths::scalars);
            case YamlNode.Mapping mapping ->
                mapping.members().values().stream().flatMap(member -> scalars(member.value()));
        };
    }

    /** Reads a valid file, which {@code name} stands for in positions. */
    static YamlNode.Mapping read(Path file, String name, EnvironmentTag environment) throws IOException {
        var problems = new ProblemCollector();
        if (YamlReader.read(name, TextFile.read(file), environment, problems) instanceof YamlNode.Mapping root) {
            return root;
        }
        throw new IOException(file + " has changed. Repeat this command.");
    }
}
