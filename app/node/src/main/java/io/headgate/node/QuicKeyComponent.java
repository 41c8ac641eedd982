package io.headgate.node;

import io.headgate.base.ErrorText;
import io.headgate.base.PrivateFiles;
import io.headgate.component.NodeComponent;
import io.headgate.configuration.model.Configuration;
import io.headgate.handover.HandoverClient;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.route.HttpListener;
import io.headgate.proxy.route.ProxySnapshot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@linkplain Proxy#quicKey QUIC key} across handovers, and in a file across restarts. It does nothing until
 * a listener has HTTP/3.
 *
 * <p>Nodes with the same key could be made to reset each other's connections (RFC 9000, section 21.11). The file
 * therefore names its host, and a copy in a cloned image or on a shared volume is not used.
 */
final class QuicKeyComponent implements NodeComponent {
    private static final Logger log = LoggerFactory.getLogger(QuicKeyComponent.class);

    private static final String HANDOVER_NAME = "quic";
    private static final String KEY_PATTERN = "[0-9a-f]{64}";

    private final Proxy proxy;
    private final Path file;

    /** Whether the proxy's key is final: it is inherited, or a listener may have used it. */
    private volatile boolean hasKey;

    private boolean isSaved;

    QuicKeyComponent(Proxy proxy, Path file) {
        this.proxy = proxy;
        this.file = file;
    }

    @Override
    public void inherit(HandoverClient predecessor) {
        adopt(predecessor.takeKey(HANDOVER_NAME));
    }

    @Override
    public Map<String, String> keysForHandover() {
        return hasKey ? Map.of(HANDOVER_NAME, key()) : Map.of();
    }

    @Override
    public Change prepare(Configuration next, ProxySnapshot snapshot) {
        if (isSaved || !hasHttp3(snapshot)) {
            return Change.NONE;
        }
        if (!hasKey) {
            adopt(savedKey());
            hasKey = true;
        }
        return this::save;
    }

    private static boolean hasHttp3(ProxySnapshot snapshot) {
        return snapshot.listeners().stream()
                .anyMatch(listener -> listener instanceof HttpListener http && http.http3Streams() > 0);
    }

    private String key() {
        return HexFormat.of().formatHex(proxy.quicKey());
    }

    private void adopt(@Nullable String key) {
        if (key != null && key.matches(KEY_PATTERN)) {
            proxy.useQuicKey(HexFormat.of().parseHex(key));
            hasKey = true;
        }
    }

    private @Nullable String savedKey() {
        try {
            List<String> lines = Files.readAllLines(file);
            return lines.size() == 2 && lines.getLast().equals(hostName()) ? lines.getFirst() : null;
        } catch (IOException _) {
            // With a new key, the clients of a crashed process time out instead of being reset.
            return null;
        }
    }

    private void save() {
        isSaved = true;
        String key = key();
        try {
            if (!key.equals(savedKey())) {
                PrivateFiles.replace(file, (key + "\n" + hostName() + "\n").getBytes(StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            log.debug("Cannot save the QUIC key in {}: {}", file, ErrorText.of(e));
        }
    }

    /** HTTP/3 needs Linux. The JDK would query DNS for the name. */
    private static String hostName() throws IOException {
        return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
    }
}
