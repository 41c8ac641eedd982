package io.headgate.importer.caddy.syntax;

import io.headgate.importer.source.Ledger;
import io.headgate.importer.source.SourceException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A directive, an option, a matcher or a site, with the directives in its block.
 *
 * @param name the first word; empty for the block of global options
 */
public record CaddyDirective(String name, List<String> args, List<CaddyDirective> children, Ledger.Entry entry) {
    public CaddyDirective {
        args = List.copyOf(args);
        children = List.copyOf(children);
    }

    /** Returns an argument, or throws a {@link SourceException} if it is missing. */
    public String arg(int index) {
        if (index >= args.size()) {
            boolean hasVariable = entry.toString().contains("{$");
            throw invalid("an argument is missing"
                    + (hasVariable ? ". Set its environment variable, and import again." : ""));
        }
        return args.get(index);
    }

    /** Returns the name and the arguments. */
    public List<String> words() {
        List<String> words = new ArrayList<>(args);
        words.addFirst(name);
        return words;
    }

    /** Returns the directive without its first argument. */
    public CaddyDirective shifted() {
        return new CaddyDirective(name, args.subList(1, args.size()), children, entry);
    }

    /** Returns the directive that the arguments form, such as {@code path /a} for {@code not path /a}. */
    public CaddyDirective inner() {
        return new CaddyDirective(arg(0), args.subList(1, args.size()), children, entry);
    }

    public List<CaddyDirective> children(String childName) {
        return children.stream().filter(child -> child.name.equals(childName)).toList();
    }

    /** Returns this directive and all within it. */
    public Stream<CaddyDirective> tree() {
        return Stream.concat(Stream.of(this), children.stream().flatMap(CaddyDirective::tree));
    }

    /** Records that the directive and its block are translated, unless a later verdict objects. */
    public void translated() {
        tree().forEach(each -> each.entry.translated());
    }

    /** Records that Headgate needs neither the directive nor its block. */
    public void unnecessary(String reason) {
        translatedBlock().unnecessary(reason);
    }

    /** Reports the directive, which stands for its block in the report. */
    public void unsupported(String advice) {
        translatedBlock().unsupported(advice);
    }

    private Ledger.Entry translatedBlock() {
        children.forEach(CaddyDirective::translated);
        return entry;
    }

    /** Returns the exception for a directive that Caddy would reject too. */
    public SourceException invalid(String problem) {
        return new SourceException(entry.at(), name + ": " + problem);
    }
}
