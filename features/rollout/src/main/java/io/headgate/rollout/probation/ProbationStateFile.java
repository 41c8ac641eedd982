package io.headgate.rollout.probation;

import io.headgate.base.Attempt;
import io.headgate.base.Json;
import io.headgate.base.PrivateFiles;
import io.headgate.rollout.state.Rollout;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.jspecify.annotations.Nullable;

/**
 * The file in which a {@link ProbationMachine} outlives its process. Only its owner can read it. Its first line is a
 * YAML comment with the format's version and a {@link Header} as JSON. The rest is the accepted text as it was written,
 * so it contains no value from the environment, and an operator can compare or copy it.
 */
record ProbationStateFile(Path path) {
    private static final String PREFIX = "# headgate probation 1 ";

    /** The fields of {@link ProbationMachine} other than the text. */
    record Header(@Nullable Rollout rollout, boolean isHeld) {}

    /** @throws IOException if the file exists, but is damaged, unreadable or of another format */
    ProbationMachine read() throws IOException {
        String content;
        try {
            content = Files.readString(path);
        } catch (NoSuchFileException _) {
            return ProbationMachine.WITHOUT_POLICY;
        }
        int end = content.indexOf('\n');
        if (!content.startsWith(PREFIX) || end < 0) {
            throw new IOException("unknown format (expected: a first line that starts with " + PREFIX.strip() + ")");
        }
        return switch (Attempt.at(() -> parse(content.substring(PREFIX.length(), end), content.substring(end + 1)))) {
            case Attempt.Made<ProbationMachine>(var state) -> state;
            case Attempt.Failed<ProbationMachine>(var why) ->
                throw new IOException("its first line is damaged: " + why);
        };
    }

    private static ProbationMachine parse(String json, String accepted) {
        Header header = Json.read(json.getBytes(StandardCharsets.UTF_8), Header.class);
        return new ProbationMachine(accepted, header.rollout, header.isHeld);
    }

    /** Replaces the file atomically, or deletes it if there is no policy. */
    void write(ProbationMachine state) throws IOException {
        if (state.accepted() == null) {
            Files.deleteIfExists(path);
            return;
        }
        String header = PREFIX + Json.line(new Header(state.rollout(), state.isHeld()));
        PrivateFiles.replace(path, (header + "\n" + state.accepted()).getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the name that {@link #moveAside} gives the file. */
    Path aside() {
        return path.resolveSibling(path.getFileName() + ".unusable");
    }

    void moveAside() throws IOException {
        Files.move(path, aside(), StandardCopyOption.REPLACE_EXISTING);
    }
}
