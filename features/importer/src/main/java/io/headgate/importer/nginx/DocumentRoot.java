package io.headgate.importer.nginx;

import io.headgate.importer.nginx.LocationOrder.Selector;
import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import io.headgate.importer.output.ValueTemplate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The {@code root} or {@code alias} that applies to a request, which maps its paths to file names. */
final class DocumentRoot {
    /**
     * A file name as Headgate takes it.
     *
     * @param root a fixed directory
     * @param path the rest, with its slash
     */
    record RootedPath(String root, ValueTemplate path) {}

    private final SymbolicRequest request;
    private final NginxDirective directive;
    private final ValueTemplate directory;

    /** The location that has the alias; null for a root. */
    private final @Nullable Selector aliased;

    private DocumentRoot(
            SymbolicRequest request, NginxDirective directive, ValueTemplate directory, @Nullable Selector aliased) {
        this.request = request;
        this.directive = directive;
        this.directory = directory;
        this.aliased = aliased;
    }

    static boolean isSet(NginxScope scope) {
        return scope.declaring("root", "alias").isPresent();
    }

    static DocumentRoot of(SymbolicRequest request) {
        return of(request, 0);
    }

    /** @param depth how many variables are being expanded */
    static DocumentRoot of(SymbolicRequest request, int depth) {
        NginxScope scope = request.scope.declaring("root", "alias").orElse(null);
        if (scope == null) {
            ValueTemplate html = ValueTemplate.literal(request.server.translation.file("html"));
            return new DocumentRoot(request, request.scope.block(), html, null);
        }
        boolean isAlias = !scope.own("alias").isEmpty() && scope.block().name().equals("location");
        NginxDirective directive =
                scope.use(scope.own("alias").isEmpty() ? "root" : "alias").orElseThrow();
        String text = isAlias ? directive.arg(0) : directive.arg(0).replaceFirst("/+$", "");
        ValueTemplate directory = NginxVariables.expand(request, directive, text, depth);
        if (!directory.text().isEmpty() && !directory.text().startsWith("/")) {
            String base = request.server.translation.file("");
            directive
                    .entry()
                    .differs("The path is taken to start in " + base + ". Check that nginx's prefix is the same.");
            directory = ValueTemplate.literal(base).plus(directory);
        }
        return new DocumentRoot(request, directive, directory, isAlias ? Selector.of(scope.block()) : null);
    }

    NginxDirective directive() {
        return directive;
    }

    /** Returns the value of {@code $document_root}. */
    ValueTemplate directory() {
        return directory;
    }

    /** Returns the file name for a path of the request. */
    ValueTemplate fileName(ValueTemplate path) {
        if (aliased == null) {
            return directory.plus(path);
        }
        return aliased.isRegex()
                ? directory
                : directory.plus(request.after(directive, aliased.text(), path).orElse(path));
    }

    /** Returns the file name for an argument of {@code try_files}. */
    ValueTemplate tried(NginxDirective tryFiles, String argument) {
        if (aliased != null && argument.matches("\\$uri\\b.*")) {
            return fileName(request.uri).plus(request.expand(tryFiles, argument.substring("$uri".length())));
        }
        return directory.plus(request.expand(tryFiles, argument));
    }

    /** Splits a file name at the deepest directory that is fixed. */
    RootedPath split(ValueTemplate fileName) {
        return split(List.of(fileName)).getFirst();
    }

    /** Splits file names at the same directory. The root {@code /} is narrowed to one that contains them all. */
    List<RootedPath> split(List<ValueTemplate> fileNames) {
        PathCaptures.requireKnown(directive, directory);
        String fixed = directory.text();
        boolean isDirectory =
                directory.isLiteral() && (aliased == null || fixed.endsWith("/") || namesDirectory(fixed));
        boolean leavesRoot =
                fileNames.size() == 1 && fileNames.getFirst().text().indexOf("/../", fixed.length() - 1) > 0;
        String root = leavesRoot
                ? parent(fileNames.getFirst().text())
                : isDirectory ? fixed.replaceFirst("/+$", "") : parent(fixed);
        if (!root.isEmpty()) {
            return fileNames.stream().map(name -> below(root, name)).toList();
        }
        List<ValueTemplate> known = fileNames.stream().map(this::withKnownPath).toList();
        String common = known.stream()
                .map(name -> parent(name.text()))
                .reduce(DocumentRoot::commonDirectory)
                .orElseThrow();
        return known.stream().map(name -> below(common, name)).toList();
    }

    /** Writes out the start of the path, where a file name begins with the path and its location fixes that. */
    private ValueTemplate withKnownPath(ValueTemplate fileName) {
        List<ValueTemplate.Part> parts = fileName.parts();
        if (parts.isEmpty() || !SymbolicRequest.PATH.parts().contains(parts.getFirst())) {
            return ValueTemplate.literal(fileName.text().replaceFirst("^/+", "/"))
                    .plus(new ValueTemplate(parts.subList(fileName.text().isEmpty() ? 0 : 1, parts.size())));
        }
        String start = request.known(SymbolicRequest.PATH).start();
        return request.after(directive, start, SymbolicRequest.PATH)
                .map(rest ->
                        ValueTemplate.literal(start).plus(rest).plus(new ValueTemplate(parts.subList(1, parts.size()))))
                .orElse(fileName);
    }

    private static String parent(String fileName) {
        return fileName.substring(0, Math.max(0, fileName.lastIndexOf('/')));
    }

    private static String commonDirectory(String one, String other) {
        String common = one;
        while (!(other + "/").startsWith(common + "/") && !common.isEmpty()) {
            common = parent(common);
        }
        return common;
    }

    private RootedPath below(String root, ValueTemplate fileName) {
        if (root.isEmpty() || !fileName.text().startsWith(root)) {
            throw new UntranslatableException(
                    directive, "Name a fixed directory that contains the files. Headgate does not serve all of /.");
        }
        ValueTemplate path = ValueTemplate.literal(fileName.text().substring(root.length()))
                .plus(new ValueTemplate(
                        fileName.parts().subList(1, fileName.parts().size())));
        return new RootedPath(
                root.replaceAll("//+", "/"), path.equals(ValueTemplate.EMPTY) ? ValueTemplate.literal("/") : path);
    }

    /** An alias of a prefix is a directory, unless it looks like {@code location /a.txt { alias /srv/b.txt; }}. */
    private boolean namesDirectory(String alias) {
        String extension = ".*[^/]\\.\\w{1,12}";
        return aliased != null
                && aliased.isPrefix()
                && !(alias.matches(extension) && aliased.text().matches(extension));
    }
}
