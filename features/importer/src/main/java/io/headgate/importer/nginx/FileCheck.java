package io.headgate.importer.nginx;

import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.ValueTemplate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** A test such as {@code -f $request_filename}. No condition of a route makes it, so it takes a route of its own. */
record FileCheck(Kind kind, DocumentRoot.RootedPath file) {
    private static final Pattern REQUESTED_FILE =
            Pattern.compile("\\$\\{?(request_filename|(document_)?uri|fastcgi_script_name)\\b");

    enum Kind {
        FILE,
        DIRECTORY,
        EITHER
    }

    /** @param operator {@code -f}, {@code -d} or {@code -e}, which may be negated */
    static FileCheck of(SymbolicRequest request, NginxDirective test, String operator, String argument) {
        ValueTemplate name = request.server.translation.lookups.fixed(request, test, request.expand(test, argument));
        PathCaptures.requireKnown(test, name);
        Kind kind = operator.endsWith("f") ? Kind.FILE : operator.endsWith("d") ? Kind.DIRECTORY : Kind.EITHER;
        if (argument.matches("\\$(request_filename|document_root|realpath_root).*")) {
            return new FileCheck(kind, DocumentRoot.of(request).split(name));
        }
        String fixed = name.text();
        boolean pathFollows = name.toString().startsWith(fixed + SymbolicRequest.PATH);
        String root = pathFollows ? fixed : fixed.substring(0, Math.max(0, fixed.lastIndexOf('/')));
        if (!root.matches("/.*[^/].*")) {
            throw new UntranslatableException(test, "Start the name of the file with a fixed directory, other than /.");
        }
        ValueTemplate path = ValueTemplate.literal(fixed.substring(root.length()))
                .plus(new ValueTemplate(name.parts().subList(1, name.parts().size())));
        return new FileCheck(kind, new DocumentRoot.RootedPath(root.replaceFirst("/+$", ""), path));
    }

    /** Returns the result, if it follows from those of earlier tests. */
    Optional<Boolean> result(Map<FileCheck, Boolean> earlier) {
        Boolean isFile = earlier.get(new FileCheck(Kind.FILE, file));
        Boolean isDirectory = earlier.get(new FileCheck(Kind.DIRECTORY, file));
        Boolean exists = earlier.get(new FileCheck(Kind.EITHER, file));
        if (earlier.containsKey(this)) {
            return Optional.ofNullable(earlier.get(this));
        } else if (Boolean.TRUE.equals(isFile) || Boolean.TRUE.equals(isDirectory)) {
            return Optional.of(kind == Kind.EITHER);
        } else if (Boolean.FALSE.equals(exists) || (isFile != null && isDirectory != null)) {
            return Optional.of(false);
        }
        return Optional.empty();
    }

    /** Returns the value of {@code files}, without the targets for the two results. */
    OutputMap files(SymbolicRequest request, NginxDirective test) {
        // For a name with variables, links out of the root count as missing, so a test for a marker may fail open.
        if (!file.path().isLiteral() && test.args().stream().noneMatch(REQUESTED_FILE.asPredicate())) {
            test.entry()
                    .differs("The file counts as missing if a symbolic link leads out of " + file.root()
                            + ". For such a link, list its target's directory in files.symlinks.");
        }
        ValueTemplate path = request.bindPath(test, file.path());
        if (!path.toString().matches("(?s)(/|\\$\\{path}).*")) {
            path = ValueTemplate.literal("/").plus(path);
        }
        OutputMap files = OutputMap.of("root", file.root());
        if (kind != Kind.EITHER) {
            boolean needsSlash = kind == Kind.DIRECTORY && !path.toString().endsWith("/");
            files.put("try", List.of(needsSlash ? path.plus("/") : path));
        } else if (!path.equals(SymbolicRequest.PATH)) {
            files.put("path", path);
        }
        return files.put("hidden", true);
    }
}
