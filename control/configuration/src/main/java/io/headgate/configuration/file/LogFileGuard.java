package io.headgate.configuration.file;

import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.YamlValue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the access logs of a shared configuration from changing a node's other files. Confined to one read of a
 * configuration.
 *
 * <p>A template lets the configuration's author append any line, such as a user to an htpasswd file or a command to a
 * program in {@code node.files}. Comparing logs with the files that the configuration reads is not enough, because one
 * revision can write a file and the next one read it. So formats other than JSON need {@code node.files} and a name
 * that only logs have.
 */
public final class LogFileGuard {
    private static final Pattern LOG_NAME = Pattern.compile(".*[._-]log");

    private record Log(Path real, YamlValue namedBy) {}

    private final ExposurePolicy policy;
    private final List<Log> logs = new ArrayList<>();
    private final Set<Path> inputs = new HashSet<>();

    LogFileGuard(ExposurePolicy policy) {
        this.policy = policy;
    }

    /** Notes a file that the node reads or runs. */
    public void addInput(Path file) {
        inputs.add(file);
    }

    /** Returns whether {@code value} is written in the node file, whose owner may log anywhere. */
    public boolean isInNodeFile(YamlValue value) {
        return policy.allowed() != null
                && policy.allowed().own().equals(value.at().file());
    }

    /**
     * Returns the path of a shared configuration's log with its links resolved, or null after reporting a problem.
     *
     * @param isConfined whether the node has {@code node.files}, which contains {@code file}
     */
    public @Nullable Path allow(Path file, YamlValue value, boolean isJson, boolean isConfined) {
        Path real = ExposureGuard.resolved(file);
        if (Files.isRegularFile(real) && Files.isExecutable(real)) {
            return value.error(Kind.FILE, file + " is executable, so the shared configuration may not append to it");
        }
        String problem = isJson ? null : problemOfFreeText(real, isConfined);
        if (problem != null) {
            return value.error(Kind.FILE, problem);
        }
        logs.add(new Log(real, value));
        return real;
    }

    private @Nullable String problemOfFreeText(Path real, boolean isConfined) {
        if (!isConfined) {
            return "this node does not allow the shared configuration to write " + real
                    + " in a format other than json. Add the log's directory to node.files in the node file.";
        }
        if (!LOG_NAME.matcher(String.valueOf(real.getFileName())).matches()) {
            return real + " (expected: a name that ends in .log, _log or -log, for a format other than json in a"
                    + " shared configuration)";
        }
        return policy.dataDirectories().stream().map(ExposureGuard::resolved).anyMatch(real::startsWith)
                ? real + " is inside a data directory. Use another directory."
                : null;
    }

    /** Records an error at each log that is also an input, a secret or the node file. */
    void rejectInputs(Collection<Path> secrets) {
        if (logs.isEmpty()) {
            return;
        }
        Set<Path> real = new HashSet<>();
        inputs.forEach(file -> real.add(ExposureGuard.resolved(file)));
        secrets.forEach(file -> real.add(ExposureGuard.resolved(file)));
        if (policy.configurationFile() != null) {
            real.add(ExposureGuard.resolved(policy.configurationFile()));
        }
        for (Log log : logs) {
            if (real.contains(log.real())) {
                log.namedBy().error(Kind.FILE, log.real() + " is a file that the node reads. Log to another file.");
            }
        }
    }
}
