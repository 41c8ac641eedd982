package io.headgate.proxy.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.http.HeaderId;
import io.headgate.http.RequestHead;
import io.headgate.http.RequestMethod;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.filter.InternalRedirect;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.template.Template;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Serves the files of one route. Immutable. */
public final class StaticFileFilter implements HttpFilter {
    private static final FilterResult METHOD_NOT_ALLOWED =
            new FilterResult.Respond(LocalResponse.error(405, "file-method").with("allow", "GET, HEAD"));
    private static final LocalResponse NO_INDEX = LocalResponse.error(403, "no-index");

    /** Stands in for a maintenance page. Caches and crawlers would take a 404 for every URL as permanent. */
    private static final LocalResponse UNSERVABLE_LINK = LocalResponse.error(503, "link-outside-root");

    private final StaticSite site;
    private final @Nullable HttpFilter found;
    private final boolean followsFixedLinks;
    private final @Nullable HttpFilter fallback;
    private final @Nullable HttpFilter noIndex;
    private final FileCache.Handler handler = this::decide;

    /**
     * @param found takes the requests for which a candidate exists; null to serve it
     * @param followsFixedLinks whether the test for {@code found} follows a link out of the root for a fixed name
     * @param fallback takes the requests for which nothing exists; null for the route's pool, or else 404
     * @param noIndex takes the requests for a directory that has no index file; null for 403
     */
    public StaticFileFilter(
            StaticSite site,
            @Nullable HttpFilter found,
            boolean followsFixedLinks,
            @Nullable HttpFilter fallback,
            @Nullable HttpFilter noIndex) {
        this.site = site;
        this.found = found;
        this.followsFixedLinks = followsFixedLinks;
        this.fallback = fallback;
        this.noIndex = noIndex;
    }

    @Override
    public FilterResult onRequest(FilterContext request) {
        if (goesToPool(request) && found == null && fallback == null && noIndex == null && !site.redirectsToIndex()) {
            return FilterResult.CONTINUE; // whatever is on the disk
        }
        String requestPath = requestPath(request);
        List<String> paths = new ArrayList<>(site.candidates().size());
        for (StaticSite.Candidate candidate : site.candidates()) {
            Template template = candidate.template();
            String path = template == null ? requestPath : template.expand(request);
            if (path == null) {
                return Template.BAD_VARIABLE;
            }
            String name = FilePaths.decode(path);
            boolean servable = name != null && !site.hidden().contains(name);
            paths.add(servable ? name : SiteLookup.UNSERVABLE);
        }
        var lookup = new SiteLookup(site, paths, requestPath.endsWith("/"), encodings(request.head()));
        return request.local(FileCache.LOCAL)
                .lookUp(request, found == null ? lookup : new ExistenceLookup(lookup, followsFixedLinks), handler);
    }

    /** Returns the encodings in which the client may get a file, best first. */
    private List<PrecompressedEncoding> encodings(RequestHead head) {
        String header = site.precompressed().isEmpty() ? null : Preconditions.header(head, HeaderId.ACCEPT_ENCODING);
        List<PrecompressedEncoding> accepted =
                header == null ? List.of() : PrecompressedEncoding.accepted(site.precompressed(), header);
        return site.isAlwaysPrecompressed()
                ? Stream.concat(accepted.stream(), site.precompressed().stream())
                        .distinct()
                        .toList()
                : accepted;
    }

    private FilterResult decide(FilterContext request, FileLookupResult result) {
        // As in nginx, POST reaches an index script, and other methods only the fallback.
        // With canonical redirects, every method is treated like POST, as in Caddy.
        boolean fallsBack = result instanceof FileLookupResult.Missing && fallback != null;
        if (!reads(request)
                && request.head().method() != RequestMethod.POST
                && !fallsBack
                && found == null
                && !site.canonicalRedirects()) {
            return passOrReject(request);
        }
        return switch (result) {
            case StaticFile file -> serve(request, file);
            case FileLookupResult.WrongSlash _ -> redirect(request);
            case FileLookupResult.Forbidden(var response) -> reject(request, response);
            case FileLookupResult.FixedLink(var isLast) ->
                isLast && fallback == null && request.poolName() == null
                        ? missing(request, FileLookupResult.Missing.LINK_OUTSIDE_ROOT.reason())
                        : reject(request, UNSERVABLE_LINK);
            case FileLookupResult.Index(var directory, var name) -> {
                String path = (directory == null ? requestPath(request) : directory) + name;
                var target = new InternalRedirect(path, /* query= */ null, /* route= */ null);
                yield new FilterResult.Reroute(target, /* listener= */ null);
            }
            case FileLookupResult.NoIndex(var path) -> withoutIndex(request, path);
            case FileLookupResult.Missing(var reason) -> missing(request, reason);
            case FileLookupResult.Failed(var response) -> {
                request.count(FileCounter.FAILED);
                yield new FilterResult.Respond(response);
            }
            case FileLookupResult.Exists _ -> exists(request);
            case FileLookupResult.ExistsOutside link -> {
                request.attach(link);
                yield exists(request);
            }
        };
    }

    private FilterResult exists(FilterContext request) {
        request.count(FileCounter.FOUND);
        return Objects.requireNonNull(found).onRequest(request);
    }

    private FilterResult reject(FilterContext request, LocalResponse response) {
        return found == null ? respondOrPass(request, response) : new FilterResult.Respond(response);
    }

    private FilterResult withoutIndex(FilterContext request, String path) {
        ListingFormat format = site.listing();
        if (format != null && reads(request)) {
            var listing = new DirectoryListing(site.root(), path, format, site.hidden());
            return request.local(DirectoryListings.LOCAL).respond(request, listing, requestPath(request));
        }
        return noIndex == null ? respondOrPass(request, NO_INDEX) : noIndex.onRequest(request);
    }

    private static FilterResult serve(FilterContext request, StaticFile file) {
        if (!reads(request)) {
            return passOrReject(request);
        }
        request.count(FileCounter.FOUND);
        return FileResponses.respond(request, file);
    }

    /** Redirects the client to its path with a final slash, or without one. */
    private FilterResult redirect(FilterContext request) {
        String path = requestPath(request);
        String corrected = path.endsWith("/") ? FilePaths.withoutFinalSlashes(path) : path + "/";
        if (corrected.isEmpty()) {
            return missing(request, FileLookupResult.Missing.NO_FILE.reason());
        }
        int status = site.canonicalRedirects() ? 308 : 301;
        return respondOrPass(request, LocalResponse.redirect(status, url(request, corrected)));
    }

    private FilterResult missing(FilterContext request, String reason) {
        request.count(FileCounter.MISSING);
        if (fallback != null) {
            return fallback.onRequest(request);
        }
        if (request.poolName() != null) {
            return FilterResult.CONTINUE;
        }
        // A maintenance page is often its own marker, which an earlier route's test has followed out of the root.
        boolean isLinkedPage = reason.equals(FileLookupResult.Missing.LINK_OUTSIDE_ROOT.reason())
                && !request.attachments(FileLookupResult.ExistsOutside.class).isEmpty();
        return new FilterResult.Respond(isLinkedPage ? UNSERVABLE_LINK : LocalResponse.error(404, reason));
    }

    private static FilterResult passOrReject(FilterContext request) {
        return goesToPool(request) ? FilterResult.CONTINUE : METHOD_NOT_ALLOWED;
    }

    private static FilterResult respondOrPass(FilterContext request, LocalResponse response) {
        return goesToPool(request) ? FilterResult.CONTINUE : new FilterResult.Respond(response);
    }

    private static boolean reads(FilterContext request) {
        RequestMethod method = request.head().method();
        return method == RequestMethod.GET || method == RequestMethod.HEAD;
    }

    private static boolean goesToPool(FilterContext request) {
        return !reads(request) && request.poolName() != null;
    }

    /** Returns the request's URL with another path. It is relative if an HTTP/1.0 client sent no host. */
    private static String url(FilterContext request, String path) {
        RequestHead head = request.head();
        String reported = request.origin().host();
        String authority = reported == null ? text(head.bytes(), head.authorityStart(), head.authorityEnd()) : reported;
        String origin =
                authority.isEmpty() ? "" : new String(request.origin().scheme(), ISO_8859_1) + "://" + authority;
        String query = head.queryStart() < 0 ? "" : "?" + text(head.bytes(), head.queryStart(), head.queryEnd());
        return origin + path + query;
    }

    private static String requestPath(FilterContext request) {
        return text(
                request.path().octets(), request.path().from(), request.path().to());
    }

    private static String text(byte[] bytes, int from, int to) {
        return from == to ? "" : new String(bytes, from, to - from, ISO_8859_1);
    }
}
