package io.headgate.configuration.filter.cgi;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.AddressText;
import io.headgate.configuration.filter.cgi.CgiConfig.Variable;
import io.headgate.http.RequestHead;
import io.headgate.proxy.cgi.CgiVariables;
import io.headgate.proxy.filter.AuthenticatedUser;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.message.RequestOrigin;
import io.headgate.proxy.template.Template;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Computes the variables of a route's requests, apart from those that follow from the forwarded head. The standard
 * ones are those of nginx's {@code fastcgi.conf} and {@code uwsgi_params}. Immutable.
 */
final class CgiEnvironment {
    /** The variables that hold decoded paths, whereas templates expand to encoded ones. */
    private static final Set<String> PATHS =
            Set.of("DOCUMENT_URI", "PATH_INFO", "PATH_TRANSLATED", "SCRIPT_FILENAME", "SCRIPT_NAME");

    /** Empty if there is none. */
    private final String root;

    private final boolean resolvesRoot;
    private final List<String> keepEmpty;

    private final Map<String, String> literals = new LinkedHashMap<>();
    /** The literals that name a root which is resolved, each as the parts between its occurrences. */
    private final Map<String, List<String>> aroundRoot = new LinkedHashMap<>();

    /** The templates that start with a root which is resolved. */
    private final Set<String> belowRoot = new HashSet<>();

    private final Map<String, Template> templates = new LinkedHashMap<>();

    CgiEnvironment(CgiConfig config) {
        root = config.root() == null ? "" : bytesOf(config.root().toString());
        for (Variable variable : config.variables()) {
            switch (variable) {
                case Variable.Literal(var name, var value) -> literals.put(name, bytesOf(value));
                case Variable.Templated(var name, var value) -> templates.put(name, value.compile());
            }
        }
        resolvesRoot = config.resolvesRoot();
        keepEmpty = config.keepEmpty();
        if (resolvesRoot) {
            // Not as a part of another path: /srv/app is not in /srv/app2 or /mnt/srv/app.
            Pattern wholeRoot = Pattern.compile("(?<![\\w./-])" + Pattern.quote(root) + "(?![\\w.-])");
            literals.forEach((name, value) -> {
                if (wholeRoot.matcher(value).find()) {
                    aroundRoot.put(name, List.of(wholeRoot.split(value, -1)));
                }
            });
            templates.forEach((name, template) -> {
                if (wholeRoot.matcher(template.text()).lookingAt()) {
                    belowRoot.add(name);
                }
            });
        }
    }

    /** Returns configured text as variables carry it: one character per byte of UTF-8. */
    static String bytesOf(String text) {
        return new String(text.getBytes(UTF_8), ISO_8859_1);
    }

    /**
     * Returns the variables for a uwsgi endpoint, or null if a template's value is unsafe.
     *
     * @param realRoot the root without links; ignored unless the route resolves it
     */
    @Nullable
    Map<String, String> forUwsgi(FilterContext request, String realRoot) {
        String documentRoot = resolvesRoot ? realRoot : root;
        return withConfigured(common(request, documentRoot), request, documentRoot);
    }

    /** Like {@link #forUwsgi}, for a FastCGI endpoint. */
    @Nullable
    Map<String, String> forFastCgi(FilterContext request, String realRoot, ScriptPath script) {
        String documentRoot = resolvesRoot ? realRoot : root;
        Map<String, String> variables = common(request, documentRoot);
        variables.put("GATEWAY_INTERFACE", "CGI/1.1");
        variables.put("SERVER_SOFTWARE", "headgate");
        variables.put("SERVER_ADDR", AddressText.of(request.listenerAddress().getAddress()));
        // PHP built with cgi.force_redirect runs nothing without it.
        variables.put("REDIRECT_STATUS", "200");
        variables.put("SCRIPT_NAME", script.name());
        variables.put("SCRIPT_FILENAME", documentRoot + script.name());
        variables.put("DOCUMENT_URI", script.name());
        variables.put("PATH_INFO", script.pathInfo());
        return withConfigured(variables, request, documentRoot);
    }

    private static Map<String, String> common(FilterContext request, String documentRoot) {
        RequestOrigin origin = request.origin();
        Map<String, String> variables = LinkedHashMap.newLinkedHashMap(24);
        variables.put("REQUEST_URI", request.originalTarget());
        variables.put("DOCUMENT_ROOT", documentRoot);
        // CGI's grammar requires a minor version.
        variables.put(
                "SERVER_PROTOCOL", request.protocol().contains(".") ? request.protocol() : request.protocol() + ".0");
        variables.put("REQUEST_SCHEME", origin.isSecure() ? "https" : "http");
        variables.put("HTTPS", origin.isSecure() ? "on" : "");
        variables.put("REMOTE_ADDR", addressText(request.clientAddress()));
        variables.put(
                "REMOTE_PORT",
                Integer.toString(origin.isPeer() ? request.peerAddress().getPort() : 0));
        AuthenticatedUser user = request.user();
        if (user != null) {
            variables.put("REMOTE_USER", AuthenticatedUser.headerValue(user.name()));
        }
        putServer(variables, request);
        return variables;
    }

    /** Applications build their own URLs from these two, so they are what the client used, also behind a proxy. */
    private static void putServer(Map<String, String> variables, FilterContext request) {
        RequestOrigin origin = request.origin();
        RequestHead head = request.head();
        InetSocketAddress listener = request.listenerAddress();
        String authority = origin.host();
        if (authority == null) {
            int length = head.authorityEnd() - head.authorityStart();
            authority = length == 0 ? "" : new String(head.bytes(), head.authorityStart(), length, ISO_8859_1);
        }
        int colon = authority.lastIndexOf(':');
        boolean hasPort = colon > authority.lastIndexOf(']');
        String host = hasPort ? authority.substring(0, colon) : authority;
        String port = hasPort ? authority.substring(colon + 1) : "";
        if (!origin.isUrlForwarded() && listener.getPort() != 0) {
            port = Integer.toString(listener.getPort());
        } else if (port.isEmpty()) {
            port = origin.isSecure() ? "443" : "80";
        }
        variables.put(
                "SERVER_NAME", host.isEmpty() ? AddressText.of(listener.getAddress()) : host.toLowerCase(Locale.ROOT));
        variables.put("SERVER_PORT", port);
    }

    private static String addressText(byte[] address) {
        try {
            return AddressText.of(InetAddress.getByAddress(address));
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(address.length + " bytes (expected: 4 or 16)", e);
        }
    }

    private @Nullable Map<String, String> withConfigured(
            Map<String, String> variables, FilterContext request, String documentRoot) {
        variables.putAll(literals);
        aroundRoot.forEach((name, parts) -> variables.put(name, String.join(documentRoot, parts)));
        for (Map.Entry<String, Template> template : templates.entrySet()) {
            boolean isPath = PATHS.contains(template.getKey());
            String value = isPath
                    ? template.getValue().expandForDecoding(request)
                    : template.getValue().expand(request);
            if (value != null && isPath) {
                value = ScriptPath.decode(value);
            }
            if (value == null) {
                return null;
            }
            boolean startsWithRoot = belowRoot.contains(template.getKey()) && value.startsWith(root);
            variables.put(template.getKey(), startsWithRoot ? documentRoot + value.substring(root.length()) : value);
        }
        for (String name : keepEmpty) {
            variables.replace(name, "", CgiVariables.EMPTY);
            variables.putIfAbsent(name, CgiVariables.EMPTY_IF_ABSENT);
        }
        return variables;
    }
}
