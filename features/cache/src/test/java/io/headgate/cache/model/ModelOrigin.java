package io.headgate.cache.model;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.random.RandomGenerator;

/** The HTTP/1.1 endpoint of one pool, which records its versions in the model and injects faults. Thread-safe. */
final class ModelOrigin implements AutoCloseable {
    private enum Framing {
        LENGTH,
        CHUNKS,
        CLOSE
    }

    private enum Fault {
        NONE,
        UNAVAILABLE,
        CLOSE_BEFORE_HEAD,
        CLOSE_IN_BODY,
        RESET_IN_BODY,
        STALL_BEFORE_HEAD,
        STALL_IN_BODY
    }

    private static final List<Fault> FAULTS =
            List.of(Fault.UNAVAILABLE, Fault.CLOSE_BEFORE_HEAD, Fault.CLOSE_IN_BODY, Fault.RESET_IN_BODY);
    private static final List<Fault> STALLS = List.of(Fault.STALL_BEFORE_HEAD, Fault.STALL_IN_BODY);

    private final String pool;
    private final CacheModel model;
    private final ServerSocket listener = new ServerSocket(0, 1024, InetAddress.getLoopbackAddress());
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    ModelOrigin(String pool, CacheModel model) throws IOException {
        this.pool = pool;
        this.model = model;
        threads.execute(this::accept);
    }

    int port() {
        return listener.getLocalPort();
    }

    private void accept() {
        try {
            while (true) {
                Socket socket = listener.accept();
                threads.execute(() -> serve(socket));
            }
        } catch (IOException _) {
            // The listener is closed.
        }
    }

    private void serve(Socket socket) {
        try (socket) {
            socket.setTcpNoDelay(true);
            var in = new BufferedInputStream(socket.getInputStream());
            while (!socket.isClosed()) {
                new Fetch(socket, ModelHead.read(in)).respond();
            }
        } catch (IOException _) {
            // The proxy has closed the connection.
        } catch (RuntimeException | AssertionError e) {
            model.report("the origin failed", e);
        }
    }

    /** One request to the origin. Confined to its connection's thread. */
    private final class Fetch {
        private final Socket socket;
        private final ModelHead request;
        private final long arrivedAt = model.tick();
        private final RandomGenerator random = model.random(arrivedAt);
        private final ModelResource resource;
        private final Fault fault;

        Fetch(Socket socket, ModelHead request) {
            this.socket = socket;
            this.request = request;
            resource = model.resource(request.target());
            boolean mayStall = resource.route() == ModelResource.Route.IMPATIENT && random.nextInt(6) == 0;
            fault = resource.isFaulty() && random.nextInt(3) == 0
                    ? ModelResource.anyOf(mayStall ? STALLS : FAULTS, random)
                    : Fault.NONE;
        }

        void respond() throws IOException {
            ModelClient.mayPause(random);
            ModelVersion known = model.version(request.get("if-none-match"));
            if (request.method().equals("POST")) {
                send(new ModelHead("HTTP/1.1 204 No Content", Map.of()).toHttp1());
            } else if (fault == Fault.UNAVAILABLE) {
                send(new ModelHead("HTTP/1.1 503 Unavailable", Map.of("content-length", "0")).toHttp1());
            } else if (fault == Fault.CLOSE_BEFORE_HEAD || fault == Fault.STALL_BEFORE_HEAD) {
                fail();
            } else if (known != null && isCurrent(known) && random.nextInt(4) > 0) {
                send(head("304 Not Modified", known, resource.cacheControl()).toHttp1());
            } else {
                sendNewVersion();
            }
        }

        private boolean isCurrent(ModelVersion version) {
            return version.onlyFor() == 0
                    && version.host().equals(request.get("host"))
                    && version.target().equals(request.target())
                    && version.pool().equals(pool)
                    && (version.language() == null || version.language().equals(request.get("x-language")))
                    && request.user().isEmpty();
        }

        private void sendNewVersion() throws IOException {
            Framing framing =
                    random.nextInt(10) == 0 ? Framing.CLOSE : random.nextInt(3) == 0 ? Framing.CHUNKS : Framing.LENGTH;
            boolean isPersonal = !request.user().isEmpty();
            // On the other routes, even a personal response claims to be public.
            boolean isPrivate = isPersonal ? resource.route() == ModelResource.Route.TRUSTING : random.nextInt(25) == 0;
            var version = new ModelVersion(
                    arrivedAt,
                    request.get("host"),
                    request.target(),
                    pool,
                    resource.varies() != (random.nextInt(20) == 0) ? request.get("x-language") : null,
                    request.user(),
                    resource.nextLength(random),
                    isPersonal || isPrivate || framing == Framing.CLOSE ? request.startedAt() : 0,
                    /* mayBeCut= */ framing == Framing.CLOSE && fault != Fault.NONE);
            model.add(version);
            Optional<ModelHead.Part> part = request.has("if-range") || framing != Framing.LENGTH || random.nextBoolean()
                    ? Optional.empty()
                    : request.part(version.length());
            String restriction = isPrivate ? ModelResource.anyOf(List.of("private", "no-store", "cookie"), random) : "";
            ModelHead head = head(
                    part.isPresent() ? "206 Partial Content" : "200 OK",
                    version,
                    (restriction.isEmpty() || restriction.equals("cookie") ? "public" : restriction) + ", "
                            + resource.cacheControl());
            if (restriction.equals("cookie")) {
                head.add("set-cookie", "session=" + request.startedAt());
            }
            head.add("content-type", "text/plain");
            head.add("surrogate-key", resource.tag());
            part.ifPresent(bytes -> head.add("content-range", bytes.contentRange()));
            sendFramed(head, part.isPresent() ? part.get().of(version.body()) : version.body(), framing);
        }

        private ModelHead head(String status, ModelVersion version, String cacheControl) {
            var head = new ModelHead("HTTP/1.1 " + status, new TreeMap<>());
            head.add("etag", version.etag());
            // A cache copies few headers into its own 304, and this is one of them.
            head.add("cache-control", cacheControl + ", validated-at=" + arrivedAt);
            if (version.language() != null) {
                head.add("vary", "x-language");
            }
            return head;
        }

        private void sendFramed(ModelHead head, byte[] body, Framing framing) throws IOException {
            switch (framing) {
                case LENGTH -> head.add("content-length", Integer.toString(body.length));
                case CHUNKS -> head.add("transfer-encoding", "chunked");
                case CLOSE -> head.add("connection", "close");
            }
            var message = new ByteArrayOutputStream();
            message.writeBytes(head.toHttp1());
            int headBytes = message.size();
            if (!request.method().equals("HEAD")) {
                message.writeBytes(framing == Framing.CHUNKS ? chunked(body) : body);
            }
            byte[] bytes = message.toByteArray();
            boolean fails = fault != Fault.NONE && bytes.length > headBytes;
            // The last bytes are the likeliest to be mistaken for the end.
            int missing = fails
                    ? 1 + random.nextInt(Math.min(bytes.length - headBytes, random.nextBoolean() ? 6 : bytes.length))
                    : 0;
            int end = bytes.length - missing;
            for (int at = 0; at < end; ) {
                int count = random.nextInt(3) == 0 ? end - at : 1 + random.nextInt(end - at);
                socket.getOutputStream().write(bytes, at, count);
                at += count;
                ModelClient.mayPause(random);
            }
            if (fails) {
                fail();
            } else if (framing == Framing.CLOSE) {
                socket.close();
            }
        }

        private byte[] chunked(byte[] body) {
            var chunks = new ByteArrayOutputStream();
            for (int at = 0; at < body.length; ) {
                int count = Math.min(body.length - at, 1 + random.nextInt(40_000));
                chunks.writeBytes((Integer.toHexString(count) + "\r\n").getBytes(ISO_8859_1));
                chunks.write(body, at, count);
                chunks.writeBytes("\r\n".getBytes(ISO_8859_1));
                at += count;
            }
            chunks.writeBytes("0\r\n\r\n".getBytes(ISO_8859_1));
            return chunks.toByteArray();
        }

        private void fail() throws IOException {
            if (STALLS.contains(fault)) {
                // Returns when the proxy gives up.
                socket.getInputStream().transferTo(OutputStream.nullOutputStream());
            }
            socket.setSoLinger(fault == Fault.RESET_IN_BODY, 0);
            socket.close();
        }

        private void send(byte[] bytes) throws IOException {
            socket.getOutputStream().write(bytes);
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdownNow();
        threads.close();
    }
}
