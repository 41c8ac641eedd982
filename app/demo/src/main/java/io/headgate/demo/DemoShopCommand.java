package io.headgate.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.headgate.base.ErrorText;
import io.headgate.member.StoreConnectionSettings;
import io.headgate.member.StoreEndpoint;
import io.headgate.store.Bytes;
import io.headgate.store.KeyValue;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.net.URLConnection;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code headgate demo-shop}: a small sample service for the drill demo. It accepts orders at {@code /orders/ID},
 * requests the price and saves both in its site's store.
 */
@Command(name = DemoShopCommand.NAME, description = "Serve a shop until standard input is closed.", hidden = true)
public final class DemoShopCommand implements Callable<Integer> {
    public static final String NAME = "demo-shop";

    /** Orders are a few words. */
    private static final int MAX_ORDER_BYTES = 4 << 10;

    /** Long enough for a cold JVM on a busy machine; a lost site refuses or resets connections at once. */
    private static final int PRICE_MILLIS = 10_000;

    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration STORE_TIMEOUT = Duration.ofSeconds(10);

    @Option(names = "--site", required = true, description = "Value of the Site header in every response.")
    private String site = "";

    @Option(names = "--bind", required = true, description = "Address to listen on.")
    private String address = "";

    @Option(names = "--port", required = true, description = "Port to listen on.")
    private int port;

    @Option(
            names = "--store",
            required = true,
            converter = StoreEndpoint.Converter.class,
            description = "Endpoint of the store that holds the orders.")
    private StoreEndpoint endpoint = StoreEndpoint.parse("127.0.0.1:2379").orElseThrow();

    @Option(names = "--prices", required = true, description = "URL of the price service.")
    private URI prices = URI.create("");

    @Option(names = "--alone", description = "Keep running when standard input is closed.")
    private boolean isAlone;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!isAlone) {
            DemoProcess.endWithInput();
        }
        try (Store store = connect()) {
            var server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral(address), port), 0);
            server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
            server.createContext("/", exchange -> answer(exchange, store));
            server.start();
            new CountDownLatch(1).await();
            return 0;
        }
    }

    /** The site's store may begin at the same time. */
    private Store connect() throws IOException {
        long deadlineNanos = System.nanoTime() + START_TIMEOUT.toNanos();
        while (true) {
            try {
                return new StoreConnectionSettings(List.of(endpoint), null).connect(STORE_TIMEOUT);
            } catch (Unavailable e) {
                if (deadlineNanos - System.nanoTime() <= 0) {
                    throw e;
                }
            }
        }
    }

    private void answer(HttpExchange exchange, Store store) throws IOException {
        try (exchange) {
            try {
                serve(exchange, store);
            } catch (Unavailable | IOException e) {
                say(exchange, 503, ErrorText.of(e));
            }
        }
    }

    private void serve(HttpExchange exchange, Store store) throws IOException {
        String path = exchange.getRequestURI().getPath();
        switch (exchange.getRequestMethod() + path.replaceFirst("(?<=.)/.*", "")) {
            case "GET/healthz" -> say(exchange, 200, "well");
            case "GET/prices" -> say(exchange, 200, "3 coins");
            case "GET/orders" -> {
                Optional<KeyValue> order = store.get(Bytes.of("shop" + path));
                say(
                        exchange,
                        order.isPresent() ? 200 : 404,
                        order.map(found -> found.value().text()).orElse(""));
            }
            case "PUT/orders" -> {
                String order = new String(exchange.getRequestBody().readNBytes(MAX_ORDER_BYTES), UTF_8);
                store.put(Bytes.of("shop" + path), Bytes.of(order + " for " + price()));
                say(exchange, 200, "ordered");
            }
            default -> say(exchange, 404, "");
        }
    }

    private String price() throws IOException {
        try {
            URLConnection connection = prices.toURL().openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(PRICE_MILLIS);
            connection.setReadTimeout(PRICE_MILLIS);
            try (InputStream price = connection.getInputStream()) {
                return new String(price.readNBytes(MAX_ORDER_BYTES), UTF_8);
            }
        } catch (IOException e) {
            throw new IOException("no price from " + prices.getAuthority() + ": " + ErrorText.of(e), e);
        }
    }

    private void say(HttpExchange exchange, int status, String words) throws IOException {
        byte[] body = words.getBytes(UTF_8);
        exchange.getResponseHeaders().set("Site", site);
        exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
        if (body.length > 0) {
            exchange.getResponseBody().write(body);
        }
    }
}
