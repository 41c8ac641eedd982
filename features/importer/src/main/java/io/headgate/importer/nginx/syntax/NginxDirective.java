package io.headgate.importer.nginx.syntax;

import io.headgate.importer.source.Ledger;
import io.headgate.importer.source.SourceException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A directive with its arguments, its block and its entry in the ledger. Compared by identity. */
public final class NginxDirective {
    private final String name;
    private final List<String> args;
    private final List<NginxDirective> children;
    private final Ledger.Entry entry;
    private List<IncludedRows> includedRows = List.of();
    private boolean isInert;

    public NginxDirective(String name, List<String> args, List<NginxDirective> children, Ledger.Entry entry) {
        this.name = name;
        this.args = List.copyOf(args);
        this.children = List.copyOf(children);
        this.entry = entry;
    }

    public String name() {
        return name;
    }

    /** Returns the arguments without their quotes. */
    public List<String> args() {
        return args;
    }

    /**
     * Returns an argument that nginx requires.
     *
     * @throws SourceException if it is missing
     */
    public String arg(int index) {
        if (index >= args.size()) {
            throw invalid("too few arguments");
        }
        return args.get(index);
    }

    public String lastArg() {
        return arg(Math.max(0, args.size() - 1));
    }

    /** Returns the value of an argument of the form {@code name=value}. */
    public Optional<String> option(String option) {
        return args.stream()
                .filter(arg -> arg.startsWith(option + "="))
                .map(arg -> arg.substring(option.length() + 1))
                .findFirst();
    }

    public List<NginxDirective> children() {
        return children;
    }

    public List<NginxDirective> children(String childName) {
        return children.stream().filter(child -> child.name.equals(childName)).toList();
    }

    /** Returns the directives of the block at every depth. */
    public Stream<NginxDirective> descendants() {
        return children.stream().flatMap(child -> Stream.concat(Stream.of(child), child.descendants()));
    }

    /** Returns the files that this table includes. Their rows are also among its children. */
    public List<IncludedRows> includedRows() {
        return includedRows;
    }

    void setIncludedRows(List<IncludedRows> files) {
        includedRows = List.copyOf(files);
    }

    public Ledger.Entry entry() {
        return entry;
    }

    /** Records that the directive is translated, and returns it. */
    public NginxDirective use() {
        entry.translated();
        return this;
    }

    /** Records that the directive, with its block, has no effect. */
    public void markInert(String reason) {
        isInert = true;
        entry.unnecessary(reason);
        children.forEach(child -> child.markInert(reason));
    }

    public boolean isInert() {
        return isInert;
    }

    /** Returns the error for a directive that nginx would reject too. */
    public SourceException invalid(String problem) {
        return new SourceException(entry.at(), name + ": " + problem);
    }
}
