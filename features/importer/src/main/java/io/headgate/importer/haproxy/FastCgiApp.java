package io.headgate.importer.haproxy;

import io.headgate.importer.haproxy.syntax.HaproxyDirective;
import io.headgate.importer.haproxy.syntax.HaproxySection;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.ValueTemplate;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates an {@code fcgi-app} section into the key {@code cgi} of one route. */
record FastCgiApp(HaproxyFile file, HaproxySection section, RequestBranch branch) {
    /** Expressions such as {@code ^(/.+\.php)(/.*)?$}, which end the script at an extension. */
    private static final Pattern SPLITS_AT_EXTENSION =
            Pattern.compile("\\^?\\(/?\\.[*+]\\??\\\\?(\\.\\w+)\\)\\(/?\\.[*+]\\)\\??\\$?");

    /** Standard variables of Headgate that HAProxy does not send. */
    private static final List<String> NOT_SENT =
            List.of("DOCUMENT_URI", "REDIRECT_STATUS", "REQUEST_SCHEME", "SERVER_ADDR", "HTTP_CONTENT_TYPE");

    static boolean isUsedBy(HaproxySection backend) {
        return BackendServer.of(backend).stream()
                .anyMatch(server -> server.options().value("proto").equals("fcgi"));
    }

    /** Adds the backend's application to a route. If that is impossible, it denies the branch and returns false. */
    static boolean addTo(OutputMap route, HaproxyFile file, RequestBranch branch, HaproxySection backend) {
        Optional<HaproxyDirective> use = backend.use("use-fcgi-app");
        backend.use("filter fcgi-app");
        Optional<HaproxySection> section = use.flatMap(line -> file.sections("fcgi-app").stream()
                .filter(each -> each.name().equals(line.word(1)))
                .findFirst());
        Optional<HaproxyDirective> root = section.flatMap(found -> found.use("docroot"))
                .filter(line -> line.word(1).matches("/[ -~]{0,4095}"));
        if (root.isEmpty()) {
            branch.deny(
                    use.orElse(backend.header()).entry(),
                    "The backend needs an fcgi-app with an absolute docroot in ASCII.");
            return false;
        }
        new FastCgiApp(file, section.orElseThrow(), branch).write(root.get(), route);
        return true;
    }

    private void write(HaproxyDirective root, OutputMap route) {
        OutputMap cgi = route.map("cgi").source(section.header().entry()).put("root", root.word(1));
        section.header().entry().translated();
        if (!Files.isDirectory(file.path(root.word(1), root))) {
            root.entry().differs("It is not on this machine, so Headgate does not check that a script exists.");
            cgi.put("if-missing", "forward");
        }
        if (section.all("path-info").isEmpty()) {
            section.header().entry().differs("Only .php files are scripts, and the rest of the path is PATH_INFO.");
        }
        NOT_SENT.forEach(name -> cgi.map("variables").put(name, ""));
        script(root.word(1), route, cgi);
        if (section.all("pass-header").stream().noneMatch(FastCgiApp::passesAuthorization)) {
            branch.requestHeaders().remove("authorization");
        }
        section.ownDirectives().forEach(line -> directive(line, cgi));
    }

    private static boolean passesAuthorization(HaproxyDirective line) {
        return line.words().size() == 2 && line.word(1).equalsIgnoreCase("authorization");
    }

    /** A route to a FastCGI pool names its script in place of rewriting the path. */
    private void script(String root, OutputMap route, OutputMap cgi) {
        if (!branch.isRewritten()) {
            return;
        }
        branch.target(/* asReceived= */ false)
                .template()
                .ifPresent(target -> cgi.map("variables").put("REQUEST_URI", target));
        if (route.map("rewrite").has("path")) {
            route.map("rewrite").remove("path");
            ValueTemplate path = branch.path().template().orElseThrow();
            Matcher front = Pattern.compile("(.*?\\.php)(/.*)?").matcher(path.text());
            if (!front.matches()) {
                section.header().entry().differs("A rewritten path is the script, whatever its extension.");
                cgi.put("script", path);
                return;
            }
            cgi.put("script", front.group(1));
            ValueTemplate rest = ValueTemplate.literal(path.text().substring(front.end(1)))
                    .plus(new ValueTemplate(path.parts().subList(1, path.parts().size())));
            if (!rest.equals(ValueTemplate.EMPTY)) {
                cgi.map("variables")
                        .put("PATH_INFO", rest)
                        .put("PATH_TRANSLATED", ValueTemplate.literal(root).plus(rest));
            }
        }
    }

    private void directive(HaproxyDirective line, OutputMap cgi) {
        line.entry().translated();
        switch (line.word(0)) {
            case "docroot" -> {}
            case "index" -> {
                if (line.word(1).matches("(?!\\.\\.?$)[^/\\\\\\p{Cntrl}]{1,255}")) {
                    cgi.put("index", line.word(1));
                } else {
                    line.entry().unsupported("The index must be the name of a file, without a directory.");
                }
            }
            case "path-info" -> {
                Matcher split = SPLITS_AT_EXTENSION.matcher(line.word(1));
                if (split.matches()) {
                    cgi.put("extension", split.group(1));
                } else {
                    line.entry().unsupported("The script ends at the first .php. Set cgi.extension or cgi.script.");
                }
            }
            case "set-param" -> parameter(line, cgi);
            case "pass-header" -> {
                if (!passesAuthorization(line)) {
                    line.entry().unsupported("Of the headers that HAProxy hides, only Authorization can be passed.");
                }
            }
            case "log-stderr" -> line.entry().unnecessary("Headgate logs the application's errors as events.");
            case "option", "no" -> line.entry().unnecessary("Each request has its own connection.");
            default -> line.entry().unsupported("Headgate has no equivalent.");
        }
    }

    private void parameter(HaproxyDirective line, OutputMap cgi) {
        if (line.words().size() > 3) {
            line.entry().unsupported("A variable cannot have a condition. Set it in a route of its own.");
        } else if (!line.word(1).matches("[A-Za-z_][\\w.-]{0,127}")
                || !line.word(2).matches("[ -~]{0,4000}")) {
            line.entry().unsupported("A variable needs a name like that of a shell variable, and a value in ASCII.");
        } else if (line.word(1).matches("SCRIPT_FILENAME|CONTENT_LENGTH")) {
            line.entry().unsupported("Headgate sets this variable. Use cgi.root and cgi.script.");
        } else {
            new SampleExpressions(file, branch, line)
                    .format(line.word(2))
                    .ifPresent(value -> cgi.map("variables").put(line.word(1), value));
        }
    }
}
