package io.headgate.release;

import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Generates man(7) pages from the {@code --help} descriptions: one for Headgate, and one for each command with its
 * subcommands, which {@code man headgate run} finds.
 */
final class ManualPages {
    /** What no command describes. */
    private static final String INSTALLED = """
            .SH ENVIRONMENT
            .TP
            .B HEADGATE_OPTS
            More options for java, divided by blanks. They come last, so they win.
            .TP
            .B HEADGATE_JAVA_HOME
            The Java to use, instead of the one that came along.
            .SH FILES
            .TP
            .I /etc/headgate/headgate.yaml
            What the service headgate serves.
            .TP
            .I /etc/default/headgate
            Its environment.
            .TP
            .I /var/lib/headgate
            What has to outlive it.
            .SH EXIT STATUS
            0 done, 1 failed, 2 bad usage.
            """;

    private final String version;
    private final Instant time;

    private ManualPages(String version, Instant time) {
        this.version = version;
        this.time = time;
    }

    /** The pages by the names of their files, such as {@code headgate-run.1}. */
    static PackageTree of(CommandLine headgate, String version, Instant time) {
        var pages = new ManualPages(version, time);
        var tree = new PackageTree();
        tree.text("headgate.1", pages.page(headgate.getCommandSpec()) + INSTALLED);
        shown(headgate.getCommandSpec())
                .forEach(command -> tree.text("headgate-" + command.name() + ".1", pages.page(command)));
        return tree;
    }

    private String page(CommandSpec command) {
        boolean isRoot = command.parent() == null;
        String name = command.qualifiedName("-");
        var page = new StringBuilder();
        page.append(".TH \"").append(name.toUpperCase(Locale.ROOT)).append("\" 1 \"");
        page.append(time.toString(), 0, 10)
                .append("\" \"Headgate ")
                .append(version)
                .append("\" \"Headgate\"\n");
        page.append(".SH NAME\n").append(text(name)).append(" \\- ");
        page.append(text(sentence(command))).append("\n.SH SYNOPSIS\n");
        synopsis(page, command);
        page.append(".SH DESCRIPTION\n");
        about(page, command);
        if (isRoot) {
            page.append(".SH COMMANDS\n");
            shown(command)
                    .forEach(each -> page.append(".TP\n.BR headgate\\-")
                            .append(text(each.name()))
                            .append(" (1)\n")
                            .append(line(description(each.usageMessage().description())))
                            .append('\n'));
        } else {
            below(page, command);
        }
        return page.toString();
    }

    /** The commands of a command, each whole: there are too few of them for pages of their own. */
    private void below(StringBuilder page, CommandSpec command) {
        shown(command).forEach(each -> {
            page.append(".SH \"").append(text(each.qualifiedName(" "))).append("\"\n");
            synopsis(page, each);
            page.append(".PP\n");
            about(page, each);
            below(page, each);
        });
    }

    private static void synopsis(StringBuilder page, CommandSpec command) {
        page.append(".B ").append(text(command.qualifiedName(" "))).append('\n');
        if (command.options().stream().anyMatch(option -> !option.hidden())) {
            page.append("[options]\n");
        }
        command.positionalParameters().stream()
                .filter(parameter -> !parameter.hidden())
                .forEach(parameter -> page.append(line(operand(parameter))).append('\n'));
        if (shown(command).findAny().isPresent()) {
            page.append("COMMAND\n");
        }
    }

    private static String operand(PositionalParamSpec parameter) {
        String label = parameter.paramLabel() + (parameter.arity().max() > 1 ? "..." : "");
        return parameter.arity().min() == 0 ? "[" + label + "]" : label;
    }

    private static void about(StringBuilder page, CommandSpec command) {
        page.append(line(description(command.usageMessage().description()))).append('\n');
        for (PositionalParamSpec parameter : command.positionalParameters()) {
            if (!parameter.hidden()) {
                page.append(".TP\n.I ").append(text(parameter.paramLabel())).append('\n');
                page.append(line(description(parameter.description()))).append('\n');
            }
        }
        for (OptionSpec option : command.options()) {
            if (!option.hidden()) {
                page.append(".TP\n").append(line(names(option))).append('\n');
                page.append(line(description(option.description()))).append('\n');
            }
        }
    }

    private static String names(OptionSpec option) {
        String value = option.arity().max() == 0 ? "" : " " + option.paramLabel();
        return Arrays.stream(option.names()).collect(Collectors.joining(", ")) + value;
    }

    private static Stream<CommandSpec> shown(CommandSpec command) {
        Collection<CommandLine> all = command.subcommands().values();
        return all.stream()
                .map(CommandLine::getCommandSpec)
                .filter(each -> !each.usageMessage().hidden())
                .distinct();
    }

    /** The first sentence, as the line of whatis(1) wants it. */
    private static String sentence(CommandSpec command) {
        String all = description(command.usageMessage().description());
        int end = all.indexOf(". ");
        String first = end < 0 ? all : all.substring(0, end);
        return first.endsWith(".") ? first.substring(0, first.length() - 1) : first;
    }

    /** As picocli shows it: %n is a new line there, and %% a percent sign. */
    private static String description(String... lines) {
        return String.join(" ", lines).replace("%n", " ").replace("%%", "%").strip();
    }

    /** Text that begins a line, where a dot or an apostrophe would be a command. */
    private static String line(String text) {
        return text.startsWith(".") || text.startsWith("'") ? "\\&" + text(text) : text(text);
    }

    private static String text(String text) {
        return text.replace("\\", "\\e").replace("-", "\\-").replace("\n", " ");
    }
}
