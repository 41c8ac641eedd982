package io.headgate.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the structure of the manual: links, anchors and the index. */
final class ManualTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final Path DOCS = ROOT.resolve("docs");
    private static final Path INDEX = DOCS.resolve("README.md");
    private static final List<String> OTHER_PAGES =
            List.of("README", "ARCHITECTURE", "CONTRIBUTING", "CHANGELOG", "SECURITY", "bench/README");

    private static final Pattern FENCED = Pattern.compile("(?ms)^ *```.*?^ *```$|<!--.*?-->");
    private static final Pattern LINK = Pattern.compile("]\\((?!https?:)([^)\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");
    private static final Pattern PAGE_PATH = Pattern.compile("docs/[\\w/-]+\\.md");

    @Test
    void everyLinkAndAnchorResolves() {
        Stream<Path> others = OTHER_PAGES.stream().map(name -> ROOT.resolve(name + ".md"));

        assertThat(Stream.concat(others, pages()).flatMap(page -> brokenLinks(page).stream()))
                .isEmpty();
    }

    @Test
    void aMissingPageOrAnchorIsReported(@TempDir Path directory) throws IOException {
        Path page = Files.writeString(directory.resolve("a.md"), """
                # `pools.NAME` and more
                ## Twice
                ## Twice
                [ok](#poolsname-and-more) [ok](a.md#twice-1) [no page](b.md) [no anchor](#thrice) `[code](c.md)`
                """);

        assertThat(brokenLinks(page)).containsExactly(page + ": b.md", page + ": #thrice");
    }

    @Test
    void theIndexLinksToEveryPage() {
        List<Path> linked = Stream.of(INDEX, DOCS.resolve("reference/configuration/README.md"))
                .flatMap(index -> links(index).map(link -> target(index, link)))
                .toList();

        assertThat(pages().filter(page -> !page.equals(INDEX))).isSubsetOf(linked);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            reverse proxy,         start/first-proxy.md
            load balancer,         guides/load-balancing.md
            sticky sessions,       guides/sticky-sessions.md
            health check,          guides/health-checks.md
            circuit breaker,       guides/health-checks.md
            retries,               guides/retries.md
            rate limit,            guides/rate-limits.md
            mTLS,                  guides/mtls.md
            GeoDNS,                guides/dns.md
            failover,              start/dns-failover.md
            scale to zero,         guides/scale-to-zero.md
            zero-downtime upgrade, operations/upgrade.md
            backup,                operations/backup-restore.md
            leader election,       guides/leader-election.md
            troubleshooting,       operations/troubleshooting.md
            HTTP/3,                guides/http3.md
            """)
    void theIndexLeadsFromACommonTermToAPageThatUsesIt(String term, String page) {
        assertThat(read(INDEX).lines().filter(line -> line.contains("](" + page + ")")))
                .anySatisfy(line -> assertThat(line).containsIgnoringCase(term));
        assertThat(read(DOCS.resolve(page))).containsIgnoringCase(term);
    }

    @Test
    void everyPageThatCodeOrPackagesNameExists() {
        Stream<Path> sources = Stream.concat(
                files(ROOT.resolve("release/debian")),
                files(ROOT)
                        .filter(file -> file.toString().contains("/src/main/"))
                        .filter(file -> file.toString().matches(".*\\.(java|json|html)")));

        assertThat(sources.flatMap(file -> PAGE_PATH
                        .matcher(read(file))
                        .results()
                        .map(found -> found.group())
                        .filter(page -> !page.equals("docs/CHANGELOG.md")) // its path in packages
                        .filter(page -> !Files.exists(ROOT.resolve(page)))
                        .map(page -> file + ": " + page)))
                .isEmpty();
    }

    private static List<String> brokenLinks(Path page) {
        List<String> broken = new ArrayList<>();
        for (String link : links(page).toList()) {
            Path target = target(page, link);
            int hash = link.indexOf('#');
            if (!Files.exists(target) || (hash >= 0 && !anchors(target).contains(link.substring(hash + 1)))) {
                broken.add(page + ": " + link);
            }
        }
        return broken;
    }

    private static Stream<String> links(Path page) {
        return LINK.matcher(prose(page).replaceAll("`[^`]*`", "")).results().map(link -> link.group(1));
    }

    private static Path target(Path page, String link) {
        String path = link.replaceFirst("#.*", "");
        return path.isEmpty() ? page : page.resolveSibling(path).normalize();
    }

    /** Returns the anchors that GitHub generates for a page's headings. */
    private static Set<String> anchors(Path page) {
        Set<String> anchors = new HashSet<>();
        HEADING.matcher(prose(page)).results().forEach(heading -> {
            String slug = heading.group(1)
                    .toLowerCase(Locale.ROOT)
                    .replaceAll("[^\\p{L}\\p{N} _-]", "")
                    .replace(' ', '-');
            String unique = slug;
            for (int repeat = 1; !anchors.add(unique); repeat++) {
                unique = slug + "-" + repeat;
            }
        });
        return anchors;
    }

    private static String prose(Path page) {
        return FENCED.matcher(read(page)).replaceAll("");
    }

    private static Stream<Path> pages() {
        return files(DOCS).filter(file -> file.toString().endsWith(".md"));
    }

    /** Lists the files below a directory, without build output, which changes while tests run. */
    private static Stream<Path> files(Path path) {
        if (!Files.isDirectory(path)) {
            return Stream.of(path);
        }
        try (Stream<Path> children = Files.list(path)) {
            return children.filter(child -> !child.getFileName().toString().matches("target|\\..*")).toList().stream()
                    .flatMap(ManualTest::files);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
