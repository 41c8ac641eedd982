package io.headgate.proxy.files;

import io.headgate.proxy.files.FileLookupResult.Missing;
import io.headgate.proxy.files.FileOpener.Kind;
import io.headgate.proxy.files.FileOpener.Target;
import io.headgate.proxy.files.StaticSite.Candidate;
import io.headgate.proxy.template.Template;
import java.io.IOException;

/**
 * Tests whether any candidate of a {@link SiteLookup} exists, without opening it or searching for an index file.
 *
 * @param followsFixedLinks whether a name without variables may be a link out of the root. Otherwise such a link fails
 *     the test, because either result could be the one that grants access
 */
record ExistenceLookup(SiteLookup search, boolean followsFixedLinks) implements FileLookup {
    @Override
    public FileRoot root() {
        return search.root();
    }

    @Override
    public int pathBytes() {
        return search.pathBytes();
    }

    @Override
    public FileLookupResult run(FileRoot.Resolved directory) throws IOException {
        for (int i = 0; i < search.paths().size(); i++) {
            String path = search.paths().get(i);
            Candidate candidate = search.site().candidates().get(i);
            int escapes = directory.escapes();
            if (!path.equals(SiteLookup.UNSERVABLE) && exists(directory, path, candidate, /* anywhere= */ false)) {
                return new FileLookupResult.Exists(directory.realDirectory());
            }
            if (candidate.literal() && directory.escapes() > escapes) {
                if (!followsFixedLinks) {
                    return new FileLookupResult.FixedLink(i == search.paths().size() - 1);
                }
                if (exists(directory, path, candidate, /* anywhere= */ true)) {
                    return new FileLookupResult.ExistsOutside();
                }
            }
        }
        return directory.escapes() > 0 ? Missing.LINK_OUTSIDE_ROOT : Missing.NO_FILE;
    }

    private boolean exists(FileRoot.Resolved directory, String path, Candidate candidate, boolean anywhere)
            throws IOException {
        boolean dropsSlash = search.site().canonicalRedirects() && path.endsWith("/") && !takesDirectory(candidate);
        String name = dropsSlash ? FilePaths.withoutFinalSlashes(path) : path;
        try (Target target = anywhere ? directory.findAnywhere(name) : directory.find(name)) {
            Kind kind = target == null ? null : target.kind();
            return kind == Kind.DIRECTORY
                    ? takesDirectory(candidate)
                    : kind == Kind.REGULAR_FILE && !name.endsWith("/");
        }
    }

    /** The configured text decides, and not a slash that a variable has taken from the request. */
    private static boolean takesDirectory(Candidate candidate) {
        Template template = candidate.template();
        return !candidate.fileOnly() || (template != null && template.text().endsWith("/"));
    }
}
