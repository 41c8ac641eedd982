package io.headgate.server.console;

import static io.headgate.server.console.ConsoleFleet.MARKUP;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.Json;
import io.headgate.server.testing.HeadlessChromium;
import io.headgate.server.testing.HeadlessChromium.Tab;
import io.headgate.server.testing.LiveCommand;
import io.headgate.testkit.Await;
import io.headgate.testkit.Counterparts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the console in Chromium, against three nodes. It leaves a screenshot of every page, in both themes and at two
 * widths, in {@code target/console}.
 */
@Tag("system-console")
@Tag("exhaustive")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleBrowserTest {
    private static final Path SCREENSHOTS = Path.of("target/console");

    private final Path directory;
    private final ConsoleFleet fleet;
    private final String root;
    private final Thread load = Thread.ofVirtual().unstarted(this::sendRequests);
    private @Nullable HeadlessChromium chromium;

    ConsoleBrowserTest(@TempDir Path directory) {
        this.directory = directory;
        fleet = new ConsoleFleet(directory, 3);
        root = rootOf(0);
    }

    private String rootOf(int node) {
        return "http://127.0.0.1:" + fleet.members.get(node).admin() + "/console/";
    }

    @BeforeAll
    void start() throws Exception {
        Counterparts.require("chromium", "axe-core");
        fleet.start(/* networks= */ 100_000);
        load.start();
        chromium = new HeadlessChromium(directory.resolve("chromium"), "rebound.test");
    }

    @AfterAll
    void stop() {
        load.interrupt();
        if (chromium != null) {
            chromium.close();
        }
        fleet.close();
    }

    /** Gives the charts, the limits and the list of errors something to show. */
    private void sendRequests() {
        for (int i = 0; !Thread.currentThread().isInterrupted(); i++) {
            ConsoleFleet.Member node = fleet.members.get(i % 3);
            try {
                fleet.visit(node);
                fleet.visit(node);
                switch (i % 200) {
                    case 0 -> fleet.request(node, "GET", "/api/fail");
                    case 1, 2, 3 -> fleet.request(node, "POST", "/login", "x-user", "user-" + i % 7);
                    case 4 -> fleet.request(node, "POST", "/orders", "content-type", "application/json");
                    default -> fleet.request(node, "GET", i % 2 == 0 ? "/" : "/api/products");
                }
            } catch (IOException | IndexOutOfBoundsException _) {
                // A test has killed the node.
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(80));
        }
    }

    private Tab open(String url) throws Exception {
        return Objects.requireNonNull(chromium).open(url);
    }

    /** Opens a page of the console with a new session. */
    private Tab signIn(String url, String token) throws Exception {
        Tab tab = open(url);
        tab.await("Theme: ");
        tab.evaluate("localStorage.clear()");
        tab.navigate(url);
        tab.await("Admin token");
        tab.type("token", token);
        tab.click("Sign in");
        tab.await(token + "-user");
        return tab;
    }

    @Test
    void theFailingEndpointIsOneClickFromTheOverview() throws Exception {
        try (Tab tab = signIn(root, "read")) {
            tab.await("3 of 3\nserving");
            tab.await("Connection refused");
            tab.click("Endpoint east/" + fleet.deadEndpoint + " of pool api is unhealthy");
            tab.await("As each node sees it");
            assertThat(tab.text()).contains("east-1", "east-2", "west-1").containsIgnoringCase("refused");

            tab.evaluate("history.back()");
            tab.await("Needs attention");
            tab.click("Runbook: Endpoint east/" + fleet.deadEndpoint);
            tab.await("Find your symptom");
            assertThat(tab.evaluate("""
                    `${Math.abs(document.querySelector(location.hash).getBoundingClientRect().top) < 50}`
                    """)).isEqualTo("true");
        }
    }

    @Test
    void aSiteIsDrainedAndRestored() throws Exception {
        try (Tab tab = signIn(root, "operate")) {
            tab.await("east 100%");
            tab.click("Drain site east");
            tab.await("drain: true");
            tab.type("message", MARKUP);
            tab.click("Drain");
            tab.click("Continue");
            tab.await("west 100%");
            tab.await("Site east is drained");

            tab.click("Restore site east");
            tab.await("Changes to revision");
            tab.click("Restore");
            tab.click("Continue");
            tab.await("east 100%");

            tab.click("Configuration");
            tab.await("operate-user@east-1");
            assertThat(tab.text()).contains(MARKUP);
            assertThat(tab.evaluate("`${document.querySelectorAll('main img').length}`"))
                    .isEqualTo("0");
        }
    }

    @Test
    void aLargeMapIsPagedSearchedAndUnfrozen() throws Exception {
        try (Tab tab = signIn(root + "steering", "operate")) {
            tab.await("1–10 of 100,00");
            tab.click("Next in Networks");
            tab.await("11–20 of 100,00");
            tab.type("client", "11.195.79.1");
            tab.click("Look up");
            tab.await("measured: ");

            tab.click("Unfreeze map world");
            tab.await("The map follows latency and load again");
            tab.click("Unfreeze");
            tab.click("Continue");
            tab.await("ms; fallback map:");
            Files.write(Files.createDirectories(SCREENSHOTS).resolve("steering-live.png"), tab.screenshot());
        }
    }

    @Test
    void aConcurrentEditOnAnotherNodeIsDetectedAndRolledBack() throws Exception {
        String editor = "edit?name=limits/parallel";
        try (Tab mine = signIn(root + editor, "admin");
                Tab theirs = signIn(rootOf(1) + editor, "admin")) {
            String base = mine.evaluate("document.querySelector('[name=base]').value");
            mine.type("text", "limits:\n  parallel: { concurency: 7 }\n");
            mine.click("Validate and review");
            mine.awaitValue("getSelection().toString()", "  parallel: { concurency: 7 }");
            review(mine, "limits: { parallel: { concurrency: 7 } }");
            review(theirs, "limits: { parallel: { concurrency: 8 } }");
            theirs.click("Apply");
            theirs.await("Done.");

            mine.click("Apply");
            mine.await("after base revision " + base);
            assertThat(mine.evaluate("document.querySelector('textarea').value"))
                    .contains("concurrency: 7");
            mine.evaluate("window.confirm = question => { window.asked = question; return false; }");
            mine.click("Configuration");
            assertThat(mine.evaluate("`${window.asked} ${location.pathname}`")).matches("Discard .* /console/edit");
            mine.evaluate("window.confirm = () => true");
            mine.click("Configuration");
            mine.click("Roll back to revision " + base);
            mine.await("concurrency: 100");
            mine.click("Roll back");
            mine.await("Done.");
        }
        assertThat(fleet.headgate("get", "limits/parallel")).contains("concurrency: 100");
    }

    private static void review(Tab tab, String yaml) throws Exception {
        tab.type("text", yaml);
        tab.click("Validate and review");
        tab.await("Changes to revision");
    }

    @Test
    void theHeadersOfAnExplainedRequestStayOutOfTheUrl() throws Exception {
        try (Tab tab = signIn(root + "explain?url=http://shop.example.com/api", "read")) {
            tab.type("headers", "x-beta: 1");
            tab.click("Explain request");
            tab.await("forwards to the pool storefront");
            assertThat(tab.evaluate("location.href")).doesNotContain("beta");
        }
    }

    @Test
    void aReaderCannotChangeAnythingEvenWithTheScriptsOwnRequest() throws Exception {
        try (Tab tab = signIn(root, "read")) {
            tab.await("Available endpoints");
            assertThat(tab.text()).doesNotContain("Drain");
            tab.navigate(root + "confirm?action=drain-site&site=west");
            tab.await("This needs the role operate");

            assertThat(tab.evaluate("""
                fetch('view/perform', {
                  method: 'POST',
                  headers: { 'Headgate-Console-Key': localStorage.getItem('headgate-key /console/') },
                  body: new URLSearchParams({ action: 'drain-site', site: 'west' }),
                }).then(response => `${response.status}`)
                """)).isEqualTo("403");
        }
        assertThat(fleet.headgate("get", "sites/west")).doesNotContain("drain");
    }

    @Test
    void anotherPortOfTheHostCannotUseTheSessionAndNoInlineScriptRuns() throws Exception {
        try (Tab console = signIn(root, "admin");
                Tab other = open("http://" + fleet.backend(0) + "/")) {
            other.await(fleet.backend(0));
            assertThat(other.evaluate("""
                fetch('%1$sview/perform', {
                  method: 'POST', mode: 'no-cors', credentials: 'include',
                  body: new URLSearchParams({ action: 'drain-site', site: 'west' }),
                })
                  .catch(() => {})
                  .then(() => fetch('%1$sview/overview', {
                    credentials: 'include', headers: { 'Headgate-Console-Key': 'none' },
                  }))
                  .then(() => 'read', () => 'blocked ' + localStorage.length + document.cookie)
                """.formatted(root))).isEqualTo("blocked 0");
            other.navigate(root.replace("127.0.0.1", "rebound.test"));
            other.await("Host: rebound.test");

            assertThat(console.evaluate("try { document.body.innerHTML = '<img>'; 'ran' } catch { 'blocked' }"))
                    .isEqualTo("blocked");
        }
        assertThat(fleet.headgate("get", "sites/west")).doesNotContain("drain");
    }

    @Test
    void anUpdateKeepsFocusSelectionAndTypedTextAndAHiddenTabDoesNotPoll() throws Exception {
        try (Tab tab = signIn(root + "pool?name=api", "read")) {
            tab.await("Routes to this pool");
            tab.type("q", "half a wor");
            String before = tab.evaluate("""
                window.link = document.querySelector('tbody a');
                getSelection().selectAllChildren(link);
                link.focus();
                document.querySelector('.facts').innerText
                """);
            tab.awaitValue(
                    "`${document.querySelector('.facts').innerText !== %s}`".formatted(Json.quoted(before)), "true");
            assertThat(tab.evaluate("""
                    `${document.activeElement === link} ${getSelection()} ${document.querySelector('[name=q]').value}`
                    """)).isEqualTo("true east/" + fleet.deadEndpoint + " half a wor");

            // The script reads this property when its timer fires, and would then fetch at once.
            assertThat(tab.evaluate("""
                new Promise(resolve => {
                  let fetches = 0;
                  const original = window.fetch;
                  window.fetch = (...all) => (fetches++, original(...all));
                  Object.defineProperty(document, 'hidden', { get() {
                    const before = fetches;
                    queueMicrotask(() => resolve(`${fetches - before}`));
                    return true;
                  } });
                })
                """)).isEqualTo("0");
        }
    }

    @Test
    void everyPageFitsAPhoneAndHasNoSeriousAccessibilityViolation() throws Exception {
        Process node = new ProcessBuilder("axe-core", "--print", "require('axe-core').source").start();
        String axe = new String(node.getInputStream().readAllBytes(), UTF_8);
        Files.createDirectories(SCREENSHOTS);
        List<String> problems = new ArrayList<>();
        try (Tab tab = signIn(root + "drills", "admin");
                LiveCommand drill = fleet.startDrill("Has the status page been updated?")) {
            tab.evaluate(axe);
            tab.await("doing");
            inspect(tab, "drills-live", problems);
            fleet.headgate("drill", "confirm", "approve");
            assertThat(drill.ended()).as(drill.said()).isZero();
            tab.click("Overview");
            tab.await("peak");

            for (String link : List.of(
                    "overview",
                    "node?name=west-1",
                    "traffic",
                    "listener?name=web",
                    "host?name=shop.example.com",
                    "route?host=shop.example.com&name=login",
                    "pool?name=api",
                    "endpoint?pool=api&id=east/" + fleet.deadEndpoint,
                    "errors",
                    "explain?url=http://shop.example.com/api/cart",
                    "steering?client=10.0.1.7",
                    "configuration",
                    "objects",
                    "rollout",
                    "object?name=pools/api",
                    "revision?number=1",
                    "edit?name=pools/api",
                    "confirm?action=drain-site&site=east",
                    "cache",
                    "confirm?action=purge",
                    "limits",
                    "limit?name=logins",
                    "limit?name=parallel",
                    "limit?name=monthly",
                    "authenticator?name=staff",
                    "autoscaling",
                    "scaling?name=storefront",
                    "certificates",
                    "deliveries",
                    "subscription?name=billing",
                    "drills",
                    "drill?id=1",
                    "store",
                    "events",
                    "runbook",
                    "sql")) {
                tab.evaluate(
                        "history.pushState(null, '', './%s'); dispatchEvent(new Event('popstate'))".formatted(link));
                tab.awaitValue("""
                    `${!document.getElementById('page').ariaBusy && !document.body.innerText.includes('Loading the')}`
                    """, "true");
                assertThat(tab.text()).as(link).doesNotContain("Not found", "Request failed", "Cannot read");
                inspect(tab, link.replaceFirst("\\?.*", ""), problems);
            }
            tab.click("Traffic");
            tab.click("Live requests");
            tab.await("on 3 nodes");
            fleet.request(fleet.members.get(1), "GET", "/api/fail?token=abc");
            fleet.request(fleet.members.get(2), "POST", "/login", "x-user", "tail");
            fleet.request(fleet.members.get(2), "POST", "/login", "x-user", "tail");
            tab.await("/api/fail?token=REDACTED");
            tab.click("Pause");
            tab.await("Paused.");
            inspect(tab, "tail", problems);
            tab.click("GET shop.example.com/api/fail?token=REDACTED");
            tab.await("Timeline");
            inspect(tab, "request", problems);
            tab.click("Steering");
            tab.await("Shed by a full site");
            tab.click("trial");
            tab.await("Would go to");
            inspect(tab, "steering-shadow", problems);
            tab.click("SQL");
            tab.click("Run");
            tab.await("rows\n");
            inspect(tab, "query", problems);
            tab.click("Sign out");
            tab.await("Admin token");
            tab.evaluate(axe);
            inspect(tab, "sign-in", problems);
        }
        assertThat(problems).isEmpty();
    }

    private static void inspect(Tab tab, String name, List<String> problems) throws Exception {
        for (int width : List.of(1_360, 390)) {
            for (String theme : List.of("light", "dark")) {
                String variant = name + "-" + width + "-" + theme;
                tab.emulate(width, theme);
                Files.write(SCREENSHOTS.resolve(variant + ".png"), tab.screenshot());
                tab.evaluate("""
                    axe.run({ resultTypes: ['violations'] }).then(result => result.violations
                      .filter(violation => ['serious', 'critical'].includes(violation.impact))
                      .map(violation => `${violation.id} at ${violation.nodes[0].html}`)
                      .concat(document.documentElement.scrollWidth > innerWidth ? ['wider than the screen'] : [])
                      .join('\\n'))
                    """).lines().forEach(problem -> problems.add(variant + ": " + problem));
            }
        }
        tab.emulate(1_360, "light");
    }

    /** Waits for an item of the overview. In an outage, the list has two pages. */
    private void awaitProblem(Tab tab, String title) throws Exception {
        List<String> seen = new ArrayList<>();
        Await.until(ConsoleFleet.TIMEOUT, () -> title + " in " + seen, () -> {
            seen.clear();
            for (int page = 1; page <= 2; page++) {
                tab.navigate(root + "overview?problems=" + page);
                tab.await("Needs attention");
                seen.add(tab.text());
            }
            return seen.stream().anyMatch(text -> text.contains(title));
        });
    }

    /** It is the last test, because the nodes stay dead. */
    @Test
    @Order(Integer.MAX_VALUE)
    void withoutAMajorityPagesLoadAndShowTheAgeOfTheirData() throws Exception {
        try (Tab tab = signIn(root + "configuration", "operate")) {
            tab.await("Set up the shop");
            fleet.kill(1);
            fleet.kill(2);

            tab.await("Showing the configuration history as of");
            tab.await("1 of 3 nodes");
            assertThat(tab.text()).contains("Set up the shop");
            tab.navigate(root + "overview");
            tab.await("The store has no leader");
            tab.await("1 of 3\nmembers respond");
            awaitProblem(tab, "Node west-1 does not respond");
            awaitProblem(tab, fleet.deadEndpoint);
            tab.await("no node responds");
            assertThat(tab.text()).contains("Updated ");
            Files.write(Files.createDirectories(SCREENSHOTS).resolve("overview-outage.png"), tab.screenshot());
            tab.click("Store");
            tab.await("unreachable");
            tab.click("Steering");
            tab.await("No leader updates this map");
            tab.await("of 100,00");
            Files.write(SCREENSHOTS.resolve("steering-outage.png"), tab.screenshot());
            awaitProblem(tab, "Measured map world is stale");
            tab.click("Traffic");
            tab.await("shop.example.com");

            fleet.kill(0);
            tab.await("The node does not respond. This page is from");
            assertThat(tab.text()).contains("shop.example.com");
        }
    }
}
