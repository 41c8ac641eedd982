package io.headgate.kubernetes.ingress.annotations;

import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.CONFIGURATION_SNIPPET;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.PERMANENT_REDIRECT;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.PERMANENT_REDIRECT_CODE;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.TEMPORAL_REDIRECT;
import static io.headgate.kubernetes.ingress.annotations.NginxAnnotation.TEMPORAL_REDIRECT_CODE;

import io.headgate.configuration.filter.cors.CorsPolicy;
import io.headgate.configuration.model.ActionConfig;
import io.headgate.configuration.model.HeaderEditsConfig.Field;
import io.headgate.configuration.model.PathRewriteConfig;
import io.headgate.configuration.model.RedirectConfig;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.configuration.tracing.RouteTracingConfig;
import io.headgate.kubernetes.backend.ServiceBackends;
import io.headgate.kubernetes.cluster.ClusterView;
import io.headgate.kubernetes.ingress.annotations.RewriteAnnotations.Target;
import io.headgate.kubernetes.translation.ClusterTranslator.Declared;
import io.headgate.proxy.template.Template;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The annotations that apply to each route of an Ingress.
 *
 * @param redirect replaces the backends; null for none
 * @param tracing null for the operator's settings
 * @param snippet the directives that ingress-nginx would add to the location of each path
 */
record RouteAnnotations(
        @Nullable RedirectConfig redirect,
        RewriteAnnotations rewrite,
        ProxyAnnotations proxy,
        @Nullable CorsPolicy cors,
        AccessAnnotations access,
        LimitAnnotations limits,
        @Nullable RouteTracingConfig tracing,
        HeaderSnippet snippet) {
    /** ingress-nginx sends these besides the usual forwarding headers, so backends trust their values. */
    private static final List<Field> CLIENT_HEADERS = List.of(
            new Field("x-real-ip", Template.parse("${client}", Template.Kind.HEADER)),
            new Field("x-forwarded-scheme", Template.parse("${scheme}", Template.Kind.HEADER)),
            new Field("x-scheme", Template.parse("${scheme}", Template.Kind.HEADER)));

    static RouteAnnotations read(
            AnnotationReader reader,
            ClusterView view,
            ServiceBackends backends,
            @Nullable ClientCertificates certificates,
            boolean isGrpc,
            Declared declared) {
        HeaderSnippet snippet = snippet(reader, isGrpc);
        AccessAnnotations access = AccessAnnotations.read(reader, view, backends, certificates, snippet);
        RedirectConfig temporal = redirect(reader, TEMPORAL_REDIRECT, TEMPORAL_REDIRECT_CODE, 302);
        return new RouteAnnotations(
                temporal != null ? temporal : redirect(reader, PERMANENT_REDIRECT, PERMANENT_REDIRECT_CODE, 301),
                RewriteAnnotations.read(reader),
                ProxyAnnotations.read(reader),
                CorsAnnotations.read(reader),
                access,
                LimitAnnotations.read(reader, declared),
                TracingAnnotations.read(reader, declared.tracing()),
                // ingress-nginx passes on the cookies of the authentication service with add_header.
                access.external() == null ? snippet : snippet.withOwnAddHeader());
    }

    private static HeaderSnippet snippet(AnnotationReader reader, boolean isGrpc) {
        var context = isGrpc ? SnippetReader.Context.GRPC_LOCATION : SnippetReader.Context.LOCATION;
        HeaderSnippet own = reader.snippet(CONFIGURATION_SNIPPET, value -> SnippetReader.read(value, context));
        return reader.defaults().location(reader, context, own == null ? HeaderSnippet.NONE : own);
    }

    private static @Nullable RedirectConfig redirect(
            AnnotationReader reader, NginxAnnotation url, NginxAnnotation code, int defaultStatus) {
        Template location = reader.read(url, value -> NginxTemplates.translate(value, Template.Kind.LOCATION));
        if (location == null) {
            return null;
        }
        int status = reader.read(
                code, defaultStatus, value -> Integer.parseInt(value.oneOf("301", "302", "303", "307", "308")));
        return new RedirectConfig.ToLocation(status, location);
    }

    /** Returns whether the Ingress rejects some requests. */
    boolean restricts() {
        return access.restricts() || !limits.names().isEmpty();
    }

    RouteConfig apply(RouteConfig route, String host, String path) {
        var editor = new RouteEditor(route.toBuilder().tracing(tracing).build()).filter(cors);
        // nginx redirects before it checks access and limits.
        if (redirect != null) {
            return editor.action(new ActionConfig.RedirectTo(redirect)).build();
        }
        switch (rewrite.targetOf(path)) {
            case Target.Redirect(var _, var location) -> {
                return editor.action(new ActionConfig.RedirectTo(new RedirectConfig.ToLocation(302, location)))
                        .build();
            }
            case Target.Forward(var _, var newPath, var query) -> {
                editor.forwarding(forwarding(new PathRewriteConfig.Whole(newPath), query));
                Template prefix = rewrite.forwardedPrefix();
                if (prefix != null) {
                    editor.setRequestHeaders(List.of(new Field("x-forwarded-prefix", prefix)));
                }
            }
            case null -> editor.forwarding(forwarding(/* path= */ null, /* query= */ null));
        }
        return editor.headers(snippet.input())
                .setRequestHeaders(CLIENT_HEADERS)
                .headers(snippet.upstream())
                .filter(access.networks())
                .require(access.condition(
                        path, external -> external.authenticatorOf(host).name()))
                .filter(proxy.maxBody())
                .filter(proxy.buffer())
                .filter(proxy.cookies())
                .filter(proxy.locations())
                .limits(limits.names())
                .build();
    }

    private ActionConfig.Forwarding forwarding(@Nullable PathRewriteConfig path, @Nullable Template query) {
        Template host = rewrite.host() == null ? snippet.host() : rewrite.host();
        return new ActionConfig.Forwarding(path, query, host, proxy.timeouts(), proxy.retries());
    }
}
