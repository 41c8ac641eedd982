package io.headgate.release;

import static java.util.Map.entry;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import tools.jackson.databind.json.JsonMapper;

/**
 * Writes a container image as one file: an OCI image layout for skopeo and podman, plus the {@code manifest.json} that
 * docker requires. No container engine is needed. Confined to one thread.
 */
final class OciImageWriter {
    private static final String TYPE = "application/vnd.oci.image.";
    private static final JsonMapper JSON = new JsonMapper();

    /** @param made how, for {@code docker history} */
    private record Layer(Path file, String digest, String diffId, long size, String made) {}

    private final Path scratch;
    private final Instant time;
    private final List<Layer> layers = new ArrayList<>();

    /** @param scratch an empty folder for the layers, until the image is written */
    OciImageWriter(Path scratch, Instant time) {
        this.scratch = scratch;
        this.time = time;
    }

    /** Adds a layer above those that are there. */
    OciImageWriter layer(PackageTree files, String made) throws IOException {
        Path file = scratch.resolve("layer" + layers.size());
        MessageDigest packed = sha256();
        MessageDigest unpacked = sha256();
        try (OutputStream out = new DigestOutputStream(
                new GZIPOutputStream(new DigestOutputStream(Files.newOutputStream(file), packed), /* size= */ 1 << 16),
                unpacked)) {
            Tar.write(files, "", time, out);
        }
        layers.add(new Layer(file, name(packed), name(unpacked), Files.size(file), made));
        return this;
    }

    /**
     * Writes the image.
     *
     * @param name with its tag
     * @param architecture as OCI calls it
     * @param config what a container starts with, as the specification's {@code config} has it
     */
    void write(String name, String architecture, Map<String, Object> config, Path to) throws IOException {
        var history = layers.stream()
                .map(layer -> object(entry("created", time.toString()), entry("created_by", layer.made())))
                .toList();
        var diffIds = layers.stream().map(Layer::diffId).toList();
        byte[] about = JSON.writeValueAsBytes(object(
                entry("architecture", architecture),
                entry("os", "linux"),
                entry("created", time.toString()),
                entry("config", config),
                entry("rootfs", object(entry("type", "layers"), entry("diff_ids", diffIds))),
                entry("history", history)));
        var described = layers.stream()
                .map(layer -> descriptor("layer.v1.tar+gzip", layer.digest(), layer.size()))
                .toList();
        byte[] manifest = JSON.writeValueAsBytes(object(
                entry("schemaVersion", 2),
                entry("mediaType", TYPE + "manifest.v1+json"),
                entry("config", descriptor("config.v1+json", digest(about), about.length)),
                entry("layers", described)));
        String tag = name.substring(name.lastIndexOf(':') + 1);
        Map<String, Object> only = descriptor("manifest.v1+json", digest(manifest), manifest.length);
        only.put("platform", object(entry("architecture", architecture), entry("os", "linux")));
        only.put(
                "annotations",
                object(entry("io.containerd.image.name", name), entry("org.opencontainers.image.ref.name", tag)));
        Map<String, Object> forDocker = object(
                entry("Config", blob(digest(about))),
                entry("RepoTags", List.of(name)),
                entry(
                        "Layers",
                        layers.stream().map(layer -> blob(layer.digest())).toList()));
        PackageTree image = new PackageTree()
                .text("oci-layout", "{\"imageLayoutVersion\":\"1.0.0\"}")
                .bytes(
                        "index.json",
                        JSON.writeValueAsBytes(object(entry("schemaVersion", 2), entry("manifests", List.of(only)))))
                .bytes("manifest.json", JSON.writeValueAsBytes(List.of(forDocker)))
                .bytes(blob(digest(about)), about)
                .bytes(blob(digest(manifest)), manifest);
        layers.forEach(layer -> image.file(blob(layer.digest()), layer.file()));
        try (OutputStream out = Files.newOutputStream(to)) {
            Tar.write(image, "", time, out);
        }
    }

    /** A JSON object, with its members in this order. */
    @SafeVarargs
    static Map<String, Object> object(Map.Entry<String, ?>... members) {
        Map<String, Object> object = new LinkedHashMap<>();
        for (var member : members) {
            object.put(member.getKey(), member.getValue());
        }
        return object;
    }

    private static Map<String, Object> descriptor(String type, String digest, long size) {
        return object(entry("mediaType", TYPE + type), entry("digest", digest), entry("size", size));
    }

    private static String blob(String digest) {
        return "blobs/" + digest.replace(':', '/');
    }

    private static String digest(byte[] content) {
        MessageDigest digest = sha256();
        digest.update(content);
        return name(digest);
    }

    private static String name(MessageDigest digest) {
        return "sha256:" + HexFormat.of().formatHex(digest.digest());
    }

    static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM provides SHA-256", e);
        }
    }
}
