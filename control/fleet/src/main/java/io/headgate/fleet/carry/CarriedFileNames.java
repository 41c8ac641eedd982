package io.headgate.fleet.carry;

import io.headgate.configuration.objects.ConfigObjectId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** The names of carried files: normalised relative paths that do not leave their directory. Stateless. */
public final class CarriedFileNames {
    /** The kind of the objects that are carried files. */
    public static final String KIND = "files";

    static final String EXPECTED = "(expected: a relative path of at most " + CarryLimits.MAX_NAME_BYTES
            + " bytes that stays inside the configuration's directory)";

    private CarriedFileNames() {}

    public static boolean isFile(ConfigObjectId id) {
        return id.kind().equals(KIND) && !id.name().isEmpty();
    }

    /** As {@link #isFile(ConfigObjectId)}, for an id as text. */
    public static boolean isFile(String id) {
        return id.startsWith(KIND + "/");
    }

    public static ConfigObjectId id(String name) {
        return new ConfigObjectId(KIND, name);
    }

    /** Returns the name for a path as it is written; empty if no carried file can have it. */
    static Optional<String> of(String written) {
        if (written.startsWith("/") || written.chars().anyMatch(c -> c == '\\' || Character.isISOControl(c))) {
            return Optional.empty();
        }
        Deque<String> parts = new ArrayDeque<>();
        for (String part : written.split("/", -1)) {
            if (part.equals("..")) {
                if (parts.pollLast() == null) {
                    return Optional.empty();
                }
            } else if (!part.isEmpty() && !part.equals(".")) {
                parts.add(part);
            }
        }
        String name = String.join("/", parts);
        return name.isEmpty() || name.getBytes(StandardCharsets.UTF_8).length > CarryLimits.MAX_NAME_BYTES
                ? Optional.empty()
                : Optional.of(name);
    }

    /** Returns the name for a path that is written in the carried file {@code including}. */
    static Optional<String> beside(String including, String written) {
        return written.startsWith("/") ? Optional.empty() : of(including + "/../" + written);
    }
}
