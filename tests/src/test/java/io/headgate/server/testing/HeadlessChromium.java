package io.headgate.server.testing;

import io.headgate.testkit.Await;
import io.headgate.testkit.ProcessTree;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Chromium with a new profile, driven through the DevTools protocol. It reaches loopback only. For one thread. */
public final class HeadlessChromium implements AutoCloseable {
    private static final JsonMapper JSON = new JsonMapper();
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Path portFile;
    private final Process process;

    /**
     * Starts the process, without waiting for it. It resolves only {@code host}, and accepts any certificate.
     *
     * @param flags further ones for its command line
     */
    public HeadlessChromium(Path profile, String host, String... flags) throws IOException {
        portFile = Files.createDirectories(profile).resolve("DevToolsActivePort");
        var builder = new ProcessBuilder(
                        "chromium",
                        "--headless",
                        "--no-sandbox",
                        "--disable-gpu",
                        "--hide-scrollbars",
                        "--window-size=1360,900",
                        "--disable-background-networking",
                        "--no-proxy-server",
                        "--ignore-certificate-errors",
                        "--host-resolver-rules=MAP " + host + " 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
                        "--user-data-dir=" + profile,
                        "--remote-debugging-port=0")
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD);
        builder.command().addAll(List.of(flags));
        builder.environment().put("HOME", profile.toString());
        process = builder.start();
    }

    public Tab open(String url) throws Exception {
        Await.until(
                TIMEOUT,
                () -> "Chromium",
                () -> Files.exists(portFile) && Files.readAllLines(portFile).size() > 1);
        HttpRequest create = HttpRequest.newBuilder(URI.create(
                        "http://127.0.0.1:" + Files.readAllLines(portFile).getFirst() + "/json/new"))
                .PUT(HttpRequest.BodyPublishers.noBody())
                .build();
        JsonNode target = JSON.readTree(
                client.send(create, HttpResponse.BodyHandlers.ofString()).body());
        var responses = new Responses();
        WebSocket socket = client.newWebSocketBuilder()
                .buildAsync(URI.create(target.path("webSocketDebuggerUrl").asString()), responses)
                .get();
        var tab = new Tab(socket, responses.received);
        // Only one tab is in front, and the others would neither poll nor keep their focus.
        tab.send("Emulation.setFocusEmulationEnabled", Map.of("enabled", true));
        tab.navigate(url);
        return tab;
    }

    /** Collects the messages of a tab. No events are enabled, so each is the response to a command. */
    private static final class Responses implements WebSocket.Listener {
        final BlockingQueue<String> received = new LinkedBlockingQueue<>();
        private final StringBuilder partial = new StringBuilder();

        @Override
        public @Nullable CompletionStage<?> onText(WebSocket socket, CharSequence data, boolean last) {
            partial.append(data);
            if (last) {
                received.add(partial.toString());
                partial.setLength(0);
            }
            socket.request(1);
            return null;
        }
    }

    /** One page. */
    public static final class Tab implements AutoCloseable {
        private final WebSocket socket;
        private final BlockingQueue<String> responses;
        private int lastId;
        private String lastPage = "";

        private Tab(WebSocket socket, BlockingQueue<String> responses) {
            this.socket = socket;
            this.responses = responses;
        }

        public void navigate(String url) throws Exception {
            send("Page.navigate", Map.of("url", url));
        }

        /** Returns the string that an expression or its promise yields, or else the whole response. */
        public String evaluate(String expression) throws Exception {
            JsonNode response = send("Runtime.evaluate", Map.of("expression", expression, "awaitPromise", true));
            JsonNode value = response.at("/result/result/value");
            return value.isString() ? value.asString() : response.toString();
        }

        /** Waits until the page's URL and text, joined by a space, contain this. */
        public void await(String expected) throws Exception {
            Await.until(TIMEOUT, () -> expected + " in " + lastPage, () -> {
                lastPage = evaluate("location.href + ' ' + document.body?.innerText");
                return lastPage.contains(expected);
            });
        }

        public void press(String label) throws Exception {
            await(label);
            evaluate("document.querySelector('button').click()");
        }

        public String text() throws Exception {
            return evaluate("document.body.innerText");
        }

        /** Waits until an expression yields a string. */
        public void awaitValue(String expression, String expected) throws Exception {
            Await.until(TIMEOUT, () -> expression + " is " + expected + " in " + lastPage, () -> {
                lastPage = text();
                return evaluate(expression).equals(expected);
            });
        }

        /** Waits for a link or button with this text, or with an accessible name that starts so, and clicks it. */
        public void click(String name) throws Exception {
            awaitValue("""
                (name => {
                  const all = [...document.querySelectorAll('a, button')];
                  const target = all.find(it => it.innerText === name && !it.ariaLabel)
                    ?? all.find(it => it.ariaLabel?.startsWith(name));
                  target?.click();
                  return `${Boolean(target)}`;
                })(%s)
                """.formatted(JSON.writeValueAsString(name)), "true");
        }

        /** Waits for the field with this name, and replaces its text. */
        public void type(String field, String text) throws Exception {
            awaitValue("""
                (field => (field?.focus(), field?.select(), `${Boolean(field)}`))(document.querySelector('[name=%s]'))
                """.formatted(field), "true");
            send("Input.insertText", Map.of("text", text));
        }

        /** Sets the width of the window, and whether the system prefers {@code light} or {@code dark} colors. */
        public void emulate(int widthPixels, String colorScheme) throws Exception {
            send(
                    "Emulation.setDeviceMetricsOverride",
                    Map.of("width", widthPixels, "height", 800, "deviceScaleFactor", 1, "mobile", false));
            send(
                    "Emulation.setEmulatedMedia",
                    Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", colorScheme))));
        }

        /** Returns the whole page as a PNG. */
        public byte[] screenshot() throws Exception {
            JsonNode response = send("Page.captureScreenshot", Map.of("captureBeyondViewport", true));
            return Base64.getDecoder().decode(response.at("/result/data").asString());
        }

        @Override
        public void close() {
            socket.sendText(JSON.writeValueAsString(Map.of("id", ++lastId, "method", "Page.close")), true)
                    .join();
        }

        private JsonNode send(String method, Map<String, Object> parameters) throws Exception {
            lastId++;
            socket.sendText(JSON.writeValueAsString(Map.of("id", lastId, "method", method, "params", parameters)), true)
                    .get();
            while (true) {
                String text = responses.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                if (text == null) {
                    throw new TimeoutException(method + " " + parameters);
                }
                JsonNode response = JSON.readTree(text);
                if (response.path("id").asInt(0) == lastId) {
                    return response;
                }
            }
        }
    }

    @Override
    public void close() {
        client.shutdownNow();
        ProcessTree.kill(process);
    }
}
