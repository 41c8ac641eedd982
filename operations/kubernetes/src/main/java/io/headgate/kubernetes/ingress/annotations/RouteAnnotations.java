package io.headgate.kubernetes.ingress.annotations;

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
import io.headgate.kubernetes.ingress.annotations.RewriteAnnotations.Target;
import io.headgate.kubernetes.translation.ClusterTranslator.Declared;
import io.headgate.proxy.template.Template;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The annotations that apply to each route of an Ingress.
 *
 * @param redirect replaces the backends; null for none
 */
record RouteAnnotations(
        @Nullable RedirectConfig redirect,
        RewriteAnnotations rewrite,
        ProxyAnnotations proxy,
        @Nullable CorsPolicy cors,
        AccessAnnotations access,
        LimitAnnotations limits) {
    /** ingress-nginx sends these besides the usual forwarding headers, so backends trust their values. */
    private static final List<Field> CLIENT_HEADERS = List.of(
            new Field("x-real-ip", Template.parse("${client}", Template.Kind.HEADER)),
            new Field("x-forwarded-scheme", Template.parse("${scheme}", Template.Kind.HEADER)),
            new Field("x-scheme", Template.parse("${scheme}", Template.Kind.HEADER)));

    static RouteAnnotations read(AnnotationReader reader, AccessAnnotations access, Declared declared) {
        RedirectConfig temporal = redirect(reader, TEMPORAL_REDIRECT, TEMPORAL_REDIRECT_CODE, 302);
        return new RouteAnnotations(
                temporal != null ? temporal : redirect(reader, PERMANENT_REDIRECT, PERMANENT_REDIRECT_CODE, 301),
                RewriteAnnotations.read(reader),
                ProxyAnnotations.read(reader),
                CorsAnnotations.read(reader),
                access,
                LimitAnnotations.read(reader, declared));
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
        var editor = new RouteEditor(route).filter(cors);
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
        editor.setRequestHeaders(CLIENT_HEADERS);
        access.apply(editor, host, path);
        return editor.filter(proxy.maxBody())
                .filter(proxy.cookies())
                .filter(proxy.locations())
                .limits(limits.names())
                .build();
    }

    private ActionConfig.Forwarding forwarding(@Nullable PathRewriteConfig path, @Nullable Template query) {
        return new ActionConfig.Forwarding(path, query, rewrite.host(), proxy.timeouts(), proxy.retries());
    }
}
