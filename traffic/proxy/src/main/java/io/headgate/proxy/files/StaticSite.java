package io.headgate.proxy.files;

import io.headgate.proxy.template.Template;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rules by which one route finds a file.
 *
 * @param candidates the paths below the root, of which the first that exists is served
 * @param index the names of a directory's index files; with none and no listing, a directory counts as missing
 * @param listing the format in which a directory without an index file is listed; null for none
 * @param redirectsToIndex whether an index file is reached by an internal redirect
 * @param canonicalRedirects whether a final slash is corrected as in Caddy, and not as in nginx
 * @param precompressed in the order of preference
 * @param isAlwaysPrecompressed whether a variant is sent to every client, and even without its original
 * @param hidden the names that count as missing
 */
public record StaticSite(
        FileRoot root,
        List<Candidate> candidates,
        List<String> index,
        @Nullable ListingFormat listing,
        boolean redirectsToIndex,
        boolean canonicalRedirects,
        List<PrecompressedEncoding> precompressed,
        boolean isAlwaysPrecompressed,
        MediaTypes types,
        HiddenNames hidden) {
    public StaticSite {
        candidates = List.copyOf(candidates);
        index = List.copyOf(index);
        precompressed = List.copyOf(precompressed);
    }

    /**
     * A path below the root. With a final slash it must be a directory.
     *
     * @param template null for the request's path
     * @param literal whether it is the same for all requests. A directory then needs no slash in the request's path
     * @param fileOnly whether it must be a regular file unless it has a final slash
     */
    public record Candidate(@Nullable Template template, boolean literal, boolean fileOnly) {
        public static final Candidate REQUEST_PATH = new Candidate(null, /* literal= */ false, /* fileOnly= */ false);
    }
}
