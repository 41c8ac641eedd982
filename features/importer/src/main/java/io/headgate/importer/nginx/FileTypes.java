package io.headgate.importer.nginx;

import io.headgate.configuration.yaml.TextRule;
import io.headgate.importer.match.KnownText;
import io.headgate.importer.nginx.LocationOrder.Selector;
import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.nginx.syntax.NginxScope;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.proxy.files.MediaTypes;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Translates {@code types} and {@code default_type}, which give a response its type by an extension. */
final class FileTypes {

    /** The types to which nginx adds the charset by default. */
    private static final Set<String> CHARSET_TYPES = Set.of(
            "text/html", "text/xml", "text/plain", "text/vnd.wap.wml", "application/javascript", "application/rss+xml");

    /** The types of an nginx without {@code types}. */
    private static final Map<String, String> MINIMAL =
            Map.of("html", "text/html", "gif", "image/gif", "jpg", "image/jpeg");

    /** The common entries in which nginx's mime.types differs from Headgate's types. */
    private static final Map<String, String> STOCK = Map.of("js", "application/javascript", "ico", "image/x-icon");

    /** Entries of nginx's mime.types that only spell a rare type in an older way. */
    private static final Pattern OBSOLETE =
            Pattern.compile(".*/x-(m4a|m4v|ms-bmp|rar-compressed)|mml text/mathml|deb application/octet-stream");

    /** The extensions that have a type in Headgate, but none in nginx's mime.types. */
    private static final Set<String> UNKNOWN_TO_NGINX = Set.of("""
            aac apk apng asc bz2 cjs csv eml epub flac geojson glb gltf gpx gz heic heif ics jfif jsonld jxl m4s map
            markdown md mjs mkv mpd oga ogv opus otf pjp pjpeg rdf sig tar text tgz toml ttc ttf vcf vtt wav weba
            webmanifest xbm xht xsl xslt xz yaml yml zst
            """.split("\\s"));

    /** Documents that can run scripts, and the usual assets. A short table may omit them on purpose. */
    private static final List<String> COMMON = List.of(
            "css gif htm html ico jpeg jpg js json pdf png shtml svg svgz txt xht xhtml xml xsl xslt".split(" "));

    /** A regular expression that ends with a list of extensions, and has no other alternatives outside of groups. */
    private static final Pattern EXTENSION_LIST = Pattern.compile(
            "(?:[^|()]|\\([^()]*\\))*?\\\\\\.(?:\\((?:\\?:)?(\\w+\\??\\w*(?:\\|\\w+\\??\\w*)*)\\)|(\\w+))\\$");

    private final SymbolicRequest request;
    private final NginxScope scope;
    private final Map<String, String> configured = new TreeMap<>();

    /** Whether the types include nginx's mime.types or a table of its kind, for which Headgate's types stand in. */
    private final boolean isFullTable;

    FileTypes(SymbolicRequest request) {
        this.request = request;
        scope = request.scope;
        boolean impliesStock = request.server.translation.isFragment()
                && scope.declaring("types")
                        .map(its -> its.block().name().equals("http"))
                        .orElse(true);
        configured.putAll(impliesStock ? STOCK : scope.all("types").isEmpty() ? MINIMAL : Map.of());
        for (NginxDirective table : scope.all("types")) {
            for (NginxDirective row : table.use().children()) {
                if (row.name().equals("include")) {
                    continue;
                } else if (!TextRule.CONTENT_TYPE.accepts(row.name())) {
                    table.entry().unsupported("The row for " + row.lastArg() + " has no valid media type.");
                    continue;
                }
                row.args().stream()
                        .filter(extension -> extension.matches("[\\w+-]{1,64}"))
                        .forEach(extension -> configured.put(extension.toLowerCase(Locale.ROOT), row.name()));
            }
        }
        isFullTable = configured.keySet().containsAll(STOCK.keySet())
                || scope.all("types").stream()
                        .anyMatch(table -> !table.children("include").isEmpty());
    }

    static String extension(String path) {
        return path.matches("(?s).*\\.\\w+")
                ? path.substring(path.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT)
                : "";
    }

    /** Returns the type that nginx gives to an extension. */
    String of(String extension) {
        boolean isStock = isFullTable && !UNKNOWN_TO_NGINX.contains(extension);
        return configured.getOrDefault(
                extension, isStock ? MediaTypes.builtIn().getOrDefault(extension, defaultType()) : defaultType());
    }

    private String defaultType() {
        String type = scope.value(
                "default_type", request.server.translation.isFragment() ? MediaTypes.DEFAULT_TYPE : "text/plain");
        if (!TextRule.CONTENT_TYPE.accepts(type)) {
            scope.find("default_type")
                    .ifPresent(it -> it.entry().differs("It is no media type, so text/plain is sent."));
            return "text/plain";
        }
        return type;
    }

    /** Whether the request's path may end with an extension. */
    boolean mayBeRequested(String extension) {
        KnownText path = request.known(request.uri);
        if (path.isComplete()) {
            return extension(path.start()).equals(extension);
        }
        NginxDirective block = request.location().block();
        if (!request.uri.equals(SymbolicRequest.PATH)
                || !block.name().equals("location")
                || !Selector.of(block).isRegex()) {
            return true;
        }
        Matcher list = EXTENSION_LIST.matcher(Selector.of(block).text());
        return !list.matches() || extension.matches("(?i)" + list.group(list.group(1) == null ? 2 : 1));
    }

    /**
     * Adds the types in which nginx differs from Headgate to the value of {@code files}.
     *
     * @param isServed whether the route may serve a file with an extension
     */
    void addTo(OutputMap files, Predicate<String> isServed) {
        Map<String, String> types = new TreeMap<>(configured);
        if (isFullTable) {
            namedExtensions().forEach(extension -> types.putIfAbsent(extension, defaultType()));
        } else {
            COMMON.forEach(extension -> types.putIfAbsent(extension, defaultType()));
            scope.all("types")
                    .forEach(table -> table.entry().differs("Headgate's built-in types apply to rare extensions."));
        }
        types.forEach((extension, type) -> {
            boolean isBuiltIn = type.equals(MediaTypes.builtIn().get(extension))
                    || OBSOLETE.matcher(extension + " " + type).matches();
            if (!isBuiltIn && isServed.test(extension) && !files.map("types").has(extension)) {
                files.map("types").put(extension, type);
            }
        });
        if (!defaultType().equals(MediaTypes.DEFAULT_TYPE)) {
            files.put("default-type", defaultType());
        }
    }

    /**
     * Returns the extensions in the location's selector that must keep the default type although Headgate knows them:
     * that default was chosen for them, or Headgate's type would turn compression on.
     */
    private Stream<String> namedExtensions() {
        NginxDirective block = request.location().block();
        boolean hasOwnDefault = !request.location().own("default_type").isEmpty()
                || !defaultType().equals(MediaTypes.DEFAULT_TYPE);
        List<String> compressed = scope.all("gzip_types").stream()
                .flatMap(list -> list.args().stream())
                .toList();
        return block.args().stream()
                .flatMap(arg -> Stream.of(arg.toLowerCase(Locale.ROOT).split("[^a-z0-9]+")))
                .filter(UNKNOWN_TO_NGINX::contains)
                .filter(word -> hasOwnDefault
                        || compressed.contains(MediaTypes.builtIn().get(word)));
    }

    /** Returns the type of a body that {@code return} sends: nginx goes by the extension of the path. */
    String ofBody(NginxDirective response) {
        KnownText path = request.known(request.uri);
        boolean hasOwnType =
                scope.addedHeaders().stream().anyMatch(it -> it.arg(0).equalsIgnoreCase("content-type"));
        if (!configured.isEmpty() && !path.isComplete() && !hasOwnType) {
            response.entry().differs("The type of the body is fixed. In nginx it follows the extension of the path.");
        }
        return withCharset(of(extension(path.start())));
    }

    /** Returns {@code $sent_http_content_type} for a {@code return} without a body. */
    ValueTemplate ofEmptyBody(NginxDirective response) {
        KnownText path = request.known(request.uri);
        if (!configured.isEmpty() && !path.isComplete()) {
            response.entry().differs("$sent_http_content_type is fixed. In nginx it follows the path's extension.");
        }
        return ValueTemplate.literal(of(extension(path.start())));
    }

    private String withCharset(String type) {
        return StaticContent.charset(request)
                .filter(_ -> CHARSET_TYPES.contains(type))
                .map(name -> type + "; charset=" + name)
                .orElse(type);
    }
}
