package io.headgate.importer.nginx;

import io.headgate.configuration.filter.cgi.CgiFilterType;
import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.ValueTemplate;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Translates the parameters of a FastCGI or uwsgi location into the value of {@code cgi}. */
final class CgiPass {
    /** Parameters that Headgate sends with these values anyway. */
    private static final Pattern STANDARD = Pattern.compile("""
            REQUEST_METHOD \\$request_method|CONTENT_TYPE \\$content_type|CONTENT_LENGTH .*|REQUEST_URI \\$request_uri\
            |SERVER_PROTOCOL \\$server_protocol|REQUEST_SCHEME \\$scheme|HTTPS \\$https|GATEWAY_INTERFACE .*\
            |SERVER_SOFTWARE nginx.*|REMOTE_ADDR \\$remote_addr|REMOTE_PORT \\$remote_port|REMOTE_USER \\$remote_user\
            |SERVER_ADDR \\$server_addr|SERVER_PORT \\$server_port|REDIRECT_STATUS 200|HTTP_PROXY \
            |HTTP_HOST \\$http_host|QUERY_STRING \\$(query_string|args)|DOCUMENT_URI \\$(document_)?uri""");

    /** Expressions that split a path after a PHP script, which is what Headgate does by default. */
    private static final Pattern PHP_SPLIT =
            Pattern.compile("\\^?\\((\\(\\?U\\))?\\.[+*]\\??\\\\?\\.php\\)\\([^()]*\\)\\$?");

    /** Templates that are empty for some requests. */
    private static final Pattern MAY_BE_EMPTY =
            Pattern.compile("(\\$\\{([1-9]|rest|query|(header|cookie|query|capture|map|auth)\\.[^}]*)})*");

    private final SymbolicRequest request;
    private final NginxScope scope;
    private final NginxDirective pass;
    private final Map<String, NginxDirective> parameters = new LinkedHashMap<>();
    private final OutputMap cgi = new OutputMap();

    CgiPass(SymbolicRequest request, NginxDirective pass) {
        this.request = request;
        this.pass = pass;
        scope = request.scope;
        for (NginxDirective parameter : scope.all(ProxyPass.module(pass) + "_param")) {
            parameters.put(parameter.use().arg(0), parameter);
        }
        if (!parameters.containsKey("SERVER_NAME") && !parameters.containsKey("REQUEST_METHOD")) {
            pass.entry().differs("Headgate sends the standard variables, which this block does not include.");
        }
    }

    OutputMap uwsgi() {
        Map<String, ValueTemplate> standard = new HashMap<>(Map.of("PATH_INFO", request.uri));
        ValueTemplate root = DocumentRoot.of(request).directory();
        if (DocumentRoot.isSet(scope) && root.isLiteral()) {
            cgi.put("root", root);
            standard.put("DOCUMENT_ROOT", root);
            resolveRoot(parameters.get("DOCUMENT_ROOT"));
        }
        addVariables(standard);
        return cgi;
    }

    /** @param isLocal whether the endpoints run on this machine */
    OutputMap fastCgi(boolean isLocal) {
        DocumentRoot root = DocumentRoot.of(request);
        NginxDirective named = parameters.remove("SCRIPT_FILENAME");
        NginxDirective cause = Objects.requireNonNullElse(named, pass);
        ValueTemplate file =
                named == null ? root.fileName(NginxVariables.SCRIPT_NAME) : request.expand(named, named.arg(1));
        Optional<DocumentRoot.RootedPath> located = split(root, file);
        // The name has no directory in a chroot, or for php-fpm's status page. The endpoint gets it as it is.
        DocumentRoot.RootedPath script = located.orElseGet(() -> {
            PathCaptures.requireKnown(cause, withScriptParts(file));
            if (named == null) {
                throw new UntranslatableException(pass, "Start the root with a fixed directory.");
            }
            parameters.put("SCRIPT_FILENAME", named);
            if (!file.isLiteral() && scope.find("fastcgi_index").isPresent() && !mentionsPhp() && !isStatusPage(file)) {
                named.entry().differs("Headgate does not append fastcgi_index to it.");
            }
            return root.split(
                    file.isLiteral()
                            ? root.directory().plus(file.text().replaceFirst("^/*", "/"))
                            : root.fileName(NginxVariables.SCRIPT_NAME));
        });
        cgi.put("root", script.root());
        resolveRoot(named == null ? parameters.get("DOCUMENT_ROOT") : named);
        Map<String, ValueTemplate> standard =
                new HashMap<>(Map.of("DOCUMENT_ROOT", ValueTemplate.literal(script.root())));
        Map<String, ValueTemplate> ofSplit = Map.of(
                "SCRIPT_NAME", NginxVariables.SCRIPT_NAME,
                "PATH_INFO", NginxVariables.PATH_INFO,
                "PATH_TRANSLATED", ValueTemplate.literal(script.root()).plus(NginxVariables.PATH_INFO));
        if (splitsLikeHeadgate(script.path(), ofSplit)) {
            standard.putAll(ofSplit);
            addUnsplitVariables(script.root());
        } else {
            ValueTemplate path = withScriptParts(script.path());
            cgi.put("script", request.bindPath(cause, path));
            standard.put("SCRIPT_NAME", path);
            standard.put("PATH_INFO", ValueTemplate.EMPTY);
        }
        if (named == null && !mentionsPhp()) {
            // An application server that gets no file name from nginx must not get one that a client chose.
            cgi.put("if-missing", 404).map("variables").put("SCRIPT_FILENAME", "");
        } else if (named == null) {
            pass.entry().differs("nginx sends no SCRIPT_FILENAME here, but Headgate does, so PHP runs the script.");
        }
        scope.use("fastcgi_index")
                .ifPresent(index -> ResponseFilters.attempt(() -> cgi.put(
                        "index",
                        RouteValues.require(
                                index, CgiFilterType.INDEX, index.arg(0).replaceFirst("^/", "")))));
        if (located.isPresent()) {
            ifMissing(mentionsPhp() || (named != null && !isStatusPage(script.path())), isLocal);
        } else {
            boolean isChecked = mentionsPhp() && !file.isLiteral() && DocumentRoot.isSet(scope);
            if (isChecked) {
                cause.entry().differs("Headgate requires the script to exist in " + script.root() + ".");
            }
            cgi.put("if-missing", 404);
            ifMissing(isChecked, isLocal);
        }
        addVariables(standard);
        addRequestVariables(standard.get("SCRIPT_NAME"));
        return cgi;
    }

    /** Headgate resolves the root for all variables or for none, so the one that matters most decides. */
    private void resolveRoot(@Nullable NginxDirective deciding) {
        if (deciding != null && usesRealPath(deciding.arg(1))) {
            cgi.put("resolve-root", true);
            return;
        }
        parameters.values().stream()
                .filter(parameter -> usesRealPath(parameter.arg(1)))
                .forEach(parameter -> parameter.entry().differs("Links are resolved only with cgi.resolve-root."));
    }

    private boolean usesRealPath(String value) {
        return value.contains("realpath_root")
                || scope.chain().stream()
                        .flatMap(outer -> outer.own("set").stream())
                        .anyMatch(
                                set -> value.contains(set.arg(0)) && set.arg(1).contains("realpath_root"));
    }

    /** Adds the query and the URI where they are not those that Headgate sends. */
    private void addRequestVariables(@Nullable ValueTemplate scriptName) {
        if (!request.args.equals(SymbolicRequest.QUERY)) {
            cgi.map("variables").put("QUERY_STRING", request.bind(pass, request.args));
        }
        // try_files makes the file that it finds the URI.
        boolean isScriptUri = request.uri.equals(scriptName)
                || StaticContent.tryFiles(scope)
                        .filter(it -> it.arg(0).equals("$fastcgi_script_name"))
                        .isPresent();
        if (!isScriptUri) {
            cgi.map("variables").put("DOCUMENT_URI", request.bindPath(pass, request.uri));
        }
    }

    /** Headgate has split the path to check that the script exists. The endpoint still gets what nginx sends. */
    private void addUnsplitVariables(String root) {
        boolean isUnsplit = scope.find("fastcgi_split_path_info").isEmpty();
        if (isUnsplit) {
            cgi.put("if-missing", 404)
                    .map("variables")
                    .put("SCRIPT_FILENAME", ValueTemplate.literal(root).plus(SymbolicRequest.PATH))
                    .put("SCRIPT_NAME", SymbolicRequest.PATH);
        }
        if (isUnsplit || !parameters.containsKey("PATH_INFO")) {
            cgi.map("variables").put("PATH_INFO", "");
        }
    }

    /** Splits the script's file name at the document root, or else at its last fixed directory, if it has one. */
    private static Optional<DocumentRoot.RootedPath> split(DocumentRoot root, ValueTemplate file) {
        String fixed = file.text();
        String directory = root.directory().text();
        boolean isBelowRoot = fixed.equals(directory) || fixed.startsWith(directory.replaceFirst("/*$", "/"));
        var tail = new ValueTemplate(
                file.parts().subList(fixed.isEmpty() ? 0 : 1, file.parts().size()));
        boolean startsWithSlash = tail.equals(NginxVariables.SCRIPT_NAME) || tail.equals(SymbolicRequest.PATH);
        if (startsWithSlash && fixed.matches("/.*[^/].*")) {
            return Optional.of(new DocumentRoot.RootedPath(fixed.replaceFirst("/+$", ""), tail));
        } else if (isBelowRoot) {
            return Optional.of(root.split(file));
        }
        int slash = fixed.lastIndexOf('/');
        if (slash <= 0 || !fixed.startsWith("/")) {
            return Optional.empty();
        }
        return Optional.of(new DocumentRoot.RootedPath(
                fixed.substring(0, slash),
                ValueTemplate.literal(fixed.substring(slash)).plus(tail)));
    }

    /**
     * Whether Headgate's default split serves. Without {@code fastcgi_split_path_info}, php-fpm finds the script in the
     * path in the same way.
     *
     * @param ofSplit the only variables into which Headgate puts the parts
     */
    private boolean splitsLikeHeadgate(ValueTemplate script, Map<String, ValueTemplate> ofSplit) {
        boolean needsParts = parameters.values().stream().anyMatch(parameter -> {
            ValueTemplate value = request.expand(parameter, parameter.arg(1));
            return usesScriptParts(value) && !value.equals(ofSplit.get(parameter.arg(0)));
        });
        boolean splitsAtPhp = scope.use("fastcgi_split_path_info")
                .map(split -> PHP_SPLIT.matcher(split.arg(0)).matches() && !needsParts)
                .orElseGet(() ->
                        mentionsPhp() && !request.location().block().lastArg().matches(".*php\\)?\\$"));
        return splitsAtPhp
                && !triesWholePath()
                && request.uri.equals(SymbolicRequest.PATH)
                && (script.equals(NginxVariables.SCRIPT_NAME) || script.equals(SymbolicRequest.PATH));
    }

    private boolean mentionsPhp() {
        return request.location().block().args().stream().anyMatch(arg -> arg.matches(".*\\.\\(?php(?![0-9|\\[]).*"));
    }

    /** Whether the location has only fixed paths without an extension, such as php-fpm's {@code /status}. */
    private boolean isStatusPage(ValueTemplate script) {
        String selector = String.join(" ", request.location().block().args());
        return !script.isLiteral() && selector.matches("= ?[\\w/-]+|~ ?\\^[\\w/|()-]+\\$");
    }

    /** {@code try_files $uri} lets only those requests pass whose whole path is a file. */
    private boolean triesWholePath() {
        return StaticContent.tryFiles(scope)
                .filter(tryFiles -> tryFiles.arg(0).equals("$uri"))
                .isPresent();
    }

    private static boolean usesScriptParts(ValueTemplate value) {
        return !Collections.disjoint(
                value.parts(),
                NginxVariables.SCRIPT_NAME.plus(NginxVariables.PATH_INFO).parts());
    }

    /** Replaces {@code $fastcgi_script_name} and {@code $fastcgi_path_info} with the parts of the path. */
    private ValueTemplate withScriptParts(ValueTemplate value) {
        if (!usesScriptParts(value)) {
            return value;
        }
        ValueTemplate script = request.uri;
        ValueTemplate info = ValueTemplate.EMPTY;
        NginxDirective split = scope.use("fastcgi_split_path_info").orElse(null);
        if (split != null && !triesWholePath()) {
            SymbolicRequest copy = request.copy(request.branches);
            String source = split.arg(0).replace("(?U).+", ".+?");
            int end = request.uri.text().indexOf(".php");
            if (end >= 0 && PHP_SPLIT.matcher(source).matches()) {
                script = ValueTemplate.literal(request.uri.text().substring(0, end + ".php".length()));
                info = request.after(split, script.text(), request.uri).orElseThrow();
            } else if (copy.search(split, request.server.translation.regex(split, source, false), request.uri)) {
                script = copy.expand(split, "$1");
                info = copy.expand(split, "$2");
            }
        }
        Map<ValueTemplate, ValueTemplate> parts =
                Map.of(NginxVariables.SCRIPT_NAME, script, NginxVariables.PATH_INFO, info);
        return value.replace(name -> parts.getOrDefault(ValueTemplate.variable(name), ValueTemplate.variable(name)));
    }

    private void ifMissing(boolean hasScriptFile, boolean isLocal) {
        NginxDirective tryFiles = StaticContent.tryFiles(scope).orElse(null);
        Object fallback = 404;
        if (request.ifMissing != null) {
            fallback = new LocationTranslator(request).target(request.ifMissing);
        } else if (tryFiles != null) {
            fallback = StaticContent.fallback(request, tryFiles);
            if (!tryFiles.args().stream()
                    .limit(tryFiles.args().size() - 1L)
                    .allMatch(name -> name.matches("\\$uri/?|\\$fastcgi_script_name"))) {
                tryFiles.entry().differs("Headgate tests only whether the script exists.");
            }
        } else if (!hasScriptFile) {
            fallback = "forward";
        } else if (!isLocal) {
            pass.entry()
                    .differs("Headgate requires the script to exist on its own machine. If it does not, set"
                            + " cgi.if-missing to forward.");
        }
        if (!fallback.equals(404)) {
            cgi.put("if-missing", fallback);
        }
    }

    /** @param standard the values that Headgate gives to the variables that depend on the route */
    private void addVariables(Map<String, ValueTemplate> standard) {
        if (request.server.translation.realIp.isLookedUp(scope)) {
            cgi.map("variables").put("REMOTE_ADDR", request.value(pass, "$remote_addr"));
        }
        parameters.forEach((name, parameter) -> ResponseFilters.attempt(() -> {
            if (STANDARD.matcher(name + " " + parameter.arg(1)).matches()) {
                return;
            }
            RouteValues.require(parameter, CgiFilterType.NAME, name);
            ValueTemplate written = request.expand(parameter, parameter.arg(1));
            ValueTemplate value = written.equals(standard.get(name)) ? written : withScriptParts(written);
            boolean isOnlyName = request.server.hostNames.equals(List.of(value.text()));
            if (name.equals("SERVER_NAME") && (isOnlyName || value.equals(ValueTemplate.EMPTY))) {
                return;
            }
            if (!value.equals(standard.get(name))) {
                // An empty value removes the variable, so a client cannot supply one that cannot be translated.
                cgi.map("variables").put(name, "");
                ValueTemplate bound = request.bind(parameter, value);
                cgi.map("variables").put(name, bound);
                boolean isOptional = parameter.args().contains("if_not_empty") || name.equals("PATH_INFO");
                if (!isOptional && MAY_BE_EMPTY.matcher(bound.toString()).matches()) {
                    cgi.add("keep-empty", name);
                }
            }
        }));
    }
}
