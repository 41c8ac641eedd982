package io.headgate.dns.zone;

import io.headgate.dns.wire.DnsName;
import java.util.List;
import java.util.stream.Collectors;

/** Thrown when records do not form a valid DNS zone. Lists every problem with its position and what is accepted. */
public final class InvalidZoneException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private final transient List<Problem> problems;

    /**
     * Something that is wrong.
     *
     * @param name at which it is
     * @param message the name, the type, what is there and what is expected
     */
    public record Problem(DnsName name, String message) {
        @Override
        public String toString() {
            return message;
        }
    }

    InvalidZoneException(DnsName apex, List<Problem> problems) {
        super("zone " + apex + ": " + problems.stream().map(Problem::message).collect(Collectors.joining("; ")));
        this.problems = List.copyOf(problems);
    }

    /** At least one, at most 100. */
    public List<Problem> problems() {
        return problems;
    }
}
