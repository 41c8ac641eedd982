package io.headgate.server;

import picocli.CommandLine.Option;

/** The {@code --output} option of commands that print either a table or JSON. A picocli mixin. */
final class OutputOption {
    /** The values of the option. */
    enum Format {
        TABLE,
        JSON
    }

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "table or json; table unless given.")
    private Format format = Format.TABLE;

    Format format() {
        return format;
    }
}
