package io.headgate.proxy.template;

import io.headgate.base.HostName;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** The variables that depend on this machine's name and time zone. Thread-safe. */
final class MachineValues {
    private static final String HOST_NAME = HostName.ofKernel();

    private static final DateTimeFormatter LOCAL = format("dd/MMM/uuuu:HH:mm:ss xx");
    private static final DateTimeFormatter ISO = format("uuuu-MM-dd'T'HH:mm:ssxxx");

    private MachineValues() {}

    private static DateTimeFormatter format(String pattern) {
        return DateTimeFormatter.ofPattern(pattern, Locale.ROOT).withZone(ZoneId.systemDefault());
    }

    /** The first call reads files, so the parser makes it before an event loop can. */
    static String of(Variable variable) {
        return switch (variable) {
            case HOSTNAME -> HOST_NAME;
            case TIME_LOCAL -> LOCAL.format(Instant.now());
            case TIME_ISO -> ISO.format(Instant.now());
            default -> throw new IllegalArgumentException(variable + " does not depend on the machine");
        };
    }
}
