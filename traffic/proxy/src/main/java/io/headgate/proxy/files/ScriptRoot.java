package io.headgate.proxy.files;

import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Lets a filter check a script, and resolve the links of its root, without blocking its event loop. A script is not
 * opened, so it may be hidden or unreadable, and links may lead anywhere. The request gets 403 if a directory may not
 * be searched, and 500 or 503 if the file system fails. Immutable.
 */
public final class ScriptRoot {
    private final FileRoot root;
    private final boolean isResolvedEachTime;

    /** Continues a request whose script or root exists. */
    public interface Found {
        /** Takes the root's path without links, which has one char per byte. */
        FilterResult onRequest(FilterContext request, String realRoot);
    }

    /**
     * @param root an absolute path, which need not exist
     * @param isResolvedEachTime whether each request sees the root's links as they are after it has arrived. Otherwise
     *     a script counts as present for up to a second after it was found
     */
    public ScriptRoot(Path root, boolean isResolvedEachTime) {
        this.root = new FileRoot(root, List.of(Path.of("/")));
        this.isResolvedEachTime = isResolvedEachTime;
    }

    /**
     * Tests for a regular file. Returns the result of {@code found} or {@code missing}, or suspends the request until
     * one of them can run.
     *
     * @param path below the root, percent-encoded, with a leading slash. It is missing if it has a dot segment, a
     *     backslash, NUL or an encoded slash
     */
    public FilterResult checkScript(FilterContext request, String path, Found found, HttpFilter missing) {
        String name = FilePaths.decode(path);
        return name == null || name.endsWith("/") ? missing.onRequest(request) : lookUp(request, name, found, missing);
    }

    /** Like {@link #checkScript}, for the root alone. */
    public FilterResult checkRoot(FilterContext request, Found found, HttpFilter missing) {
        return lookUp(request, "", found, missing);
    }

    private FilterResult lookUp(FilterContext request, String name, Found found, HttpFilter missing) {
        var lookup = new Lookup(root, name, /* isCacheable= */ !isResolvedEachTime);
        return request.local(FileCache.LOCAL).lookUp(request, lookup, (resumed, result) -> switch (result) {
            case FileLookupResult.Exists(var realRoot) -> found.onRequest(resumed, realRoot);
            case FileLookupResult.Forbidden(var response) -> new FilterResult.Respond(response);
            case FileLookupResult.Failed(var response) -> new FilterResult.Respond(response);
            default -> missing.onRequest(resumed);
        });
    }

    /** @param name empty for the root alone */
    private record Lookup(FileRoot root, String name, boolean isCacheable) implements FileLookup {
        @Override
        public int pathBytes() {
            return name.length();
        }

        @Override
        public FileLookupResult run(FileRoot.Resolved directory) throws IOException {
            return name.isEmpty() || directory.isRegularFile(name)
                    ? new FileLookupResult.Exists(directory.realDirectory())
                    : FileLookupResult.Missing.NO_FILE;
        }
    }
}
