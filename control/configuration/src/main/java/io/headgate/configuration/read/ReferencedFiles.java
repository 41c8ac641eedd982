package io.headgate.configuration.read;

import io.headgate.base.ErrorText;
import io.headgate.configuration.file.AllowedDirectories;
import io.headgate.configuration.file.CarriedFiles;
import io.headgate.configuration.file.CarriedFiles.Lookup;
import io.headgate.configuration.file.ExposureGuard;
import io.headgate.configuration.file.ExposurePolicy;
import io.headgate.configuration.file.FileStamp;
import io.headgate.configuration.file.FileUse;
import io.headgate.configuration.model.AccessLogConfig.Destination;
import io.headgate.configuration.model.ListenerConfig.Certificate;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.configuration.yaml.TextFile;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.pki.CertificateValidity;
import io.headgate.pki.CertifiedKey;
import io.headgate.pki.PemFile;
import io.headgate.pki.TrustedCas;
import io.headgate.proxy.tls.TlsLibrary;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.InvalidKeyException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Resolves and validates the files that a configuration refers to, such as certificates and keys. Relative names are
 * resolved against the configuration's directory.
 *
 * @param folder absolute
 * @param now when certificates have to be valid
 * @param opening told of each file that matters to what comes of the reading, before it is looked at
 * @param accepted what has been compiled before
 * @param missing what to make of certificates, keys and authorities that are not there
 * @param bounds where the files have to be; null: anywhere, but others may not have their text sent
 * @param isFromOthers whether others than the node's owner write the configuration: they may not have it run any
 *     program
 * @param exposure checks the files, directories and sockets that clients can reach
 * @param carried the files that travel with the configuration
 */
public record ReferencedFiles(
        Path folder,
        Instant now,
        Consumer<Path> opening,
        ConfigCache accepted,
        Missing missing,
        @Nullable AllowedDirectories bounds,
        boolean isFromOthers,
        ExposureGuard exposure,
        CarriedFiles carried) {

    /** What to make of a file that is not there. */
    public enum Missing {
        /** A missing file is an error, because the process that reads the configuration also serves it. */
        REFUSED,
        /** The author is warned: it has to be where this will be served. */
        ELSEWHERE
    }

    /** Creates an instance for a process that serves the configuration it reads: a missing file is an error. */
    public ReferencedFiles(Path folder, Instant now, Consumer<Path> opening, ConfigCache accepted) {
        this(folder, now, opening, accepted, Missing.REFUSED, /* bounds= */ null, /* isFromOthers= */ false);
    }

    /** With the default policy: a configuration from others may expose nothing, and the owner's anything. */
    public ReferencedFiles(
            Path folder,
            Instant now,
            Consumer<Path> opening,
            ConfigCache accepted,
            Missing missing,
            @Nullable AllowedDirectories bounds,
            boolean isFromOthers) {
        this(
                folder,
                now,
                opening,
                accepted,
                missing,
                bounds,
                isFromOthers,
                new ExposureGuard(isFromOthers ? ExposurePolicy.NOWHERE : ExposurePolicy.ANYWHERE),
                CarriedFiles.NONE);
    }

    /**
     * Returns the same for a shared configuration, which may expose nothing until {@link #exposing} allows it.
     *
     * @param folders the directories of {@code node.files}; null: files may be anywhere
     */
    public ReferencedFiles within(@Nullable AllowedDirectories folders) {
        return new ReferencedFiles(folder, now, opening, accepted, missing, folders, /* isFromOthers= */ true);
    }

    /** Returns the same with a new guard for static roots, error pages and Unix sockets. */
    public ReferencedFiles exposing(ExposurePolicy policy) {
        return new ReferencedFiles(
                folder, now, opening, accepted, missing, bounds, isFromOthers, new ExposureGuard(policy), carried);
    }

    /** Returns the same for a revision with carried files. Call it after {@link #within}. */
    public ReferencedFiles carrying(CarriedFiles files) {
        return new ReferencedFiles(folder, now, opening, accepted, missing, bounds, isFromOthers, exposure, files);
    }

    /**
     * For a file of which nothing is kept from the reading before.
     *
     * @param opening told of each file before it is looked at
     */
    public static ReferencedFiles beside(Path file, Consumer<Path> opening) {
        Path folder = file.toAbsolutePath().normalize().getParent();
        return new ReferencedFiles(
                folder == null ? Path.of("").toAbsolutePath() : folder, Instant.now(), opening, new ConfigCache());
    }

    /** A million networks. */
    static final long MAX_MAP_BYTES = 64 << 20;

    private static final TextRule ARGUMENT = new TextRule(Pattern.compile("[^\\x00]*"), 4_096, "text");

    /** Reads the name of an access log. The node creates its directory if necessary. */
    Destination.@Nullable File logFile(YamlValue value, boolean isJson) {
        Path path = writable(value);
        if (path == null || !isFromOthers || exposure.logs().isInNodeFile(value)) {
            return path == null ? null : new Destination.File(path, /* isConfined= */ false);
        }
        boolean isConfined = bounds != null;
        Path real = exposure.logs().allow(path, value, isJson, isConfined);
        return real == null ? null : new Destination.File(isConfined ? real : path, isConfined);
    }

    private @Nullable Path writable(YamlValue value) {
        Path path = confined(value);
        if (path == null) {
            return null;
        }
        Path parent = path.getParent();
        if (parent != null && !Files.isDirectory(parent)) {
            value.warning(Kind.FILE, "the directory of " + path + " does not exist. Headgate will try to create it.");
            return path;
        }
        if (parent == null || Files.isDirectory(path)) {
            return value.error(Kind.FILE, path + " is a directory (expected: a file, or - for standard output)");
        }
        if (!Files.isWritable(Files.exists(path) ? path : parent)) {
            // Only a warning: the server may run as a different user than this check.
            value.warning(
                    Kind.FILE,
                    path + " is not writable by " + System.getProperty("user.name")
                            + ". The user that runs Headgate needs permission to append to it.");
        }
        return path;
    }

    /** Returns the system trust store, and registers its files so that they are reloaded when they change or appear. */
    Path systemAuthorities() {
        TrustedCas.systemFiles().forEach(opening);
        return TrustedCas.SYSTEM;
    }

    /** A PEM file of one or more certificates, or the word {@code system}. */
    @Nullable
    Path authorities(YamlValue value) {
        if (value.isWord("system")) {
            return systemAuthorities();
        }
        Path path = path(value, FileUse.CERTIFICATES);
        if (path == null || isElsewhere(path, value)) {
            return path;
        }
        opening.accept(path);
        return read(path, value, PemFile::certificates) == null ? null : path;
    }

    /**
     * Returns whether a file has to be treated as empty: it is on the nodes only, which is reported, or it is a {@link
     * #secret} that {@link #isWithheld}.
     */
    boolean isElsewhere(Path path, YamlValue value) {
        if (isWithheld(path, value)) {
            return true;
        }
        if (carried.holds(path)) {
            // Only nodes unpack carried files.
            return missing == Missing.ELSEWHERE;
        }
        boolean isElsewhere = missing == Missing.ELSEWHERE && !Files.exists(path);
        if (isElsewhere) {
            value.warning(
                    Kind.FILE,
                    path.getFileName() + " was not found on this machine."
                            + " It must exist on every node; relative paths start at the node file's directory.");
        }
        return isElsewhere;
    }

    /**
     * A certificate chain and its key.
     *
     * @param separateKey the key, or the password of a PKCS #12 archive; null if {@code cert} needs neither
     */
    @Nullable
    Certificate certificate(SourcePosition at, YamlValue cert, @Nullable YamlValue separateKey) {
        YamlValue key = separateKey == null ? cert : separateKey;
        Path certPath = path(cert, separateKey == null ? FileUse.PRIVATE_KEY : FileUse.CERTIFICATES);
        Path keyPath = separateKey == null ? certPath : path(separateKey, FileUse.PRIVATE_KEY);
        if (certPath == null || keyPath == null) {
            return null;
        }
        exposure.addSecret(keyPath);
        boolean isElsewhere = isElsewhere(certPath, cert);
        if (separateKey != null) {
            isElsewhere |= isElsewhere(keyPath, key);
        }
        if (isElsewhere) {
            return new Certificate(at, certPath, keyPath, /* certified= */ null);
        }
        var sources = new ConfigCache.KeySources(certPath, stamp(certPath), keyPath, stamp(keyPath));
        CertifiedKey known = accepted.key(sources);
        CertifiedKey certified = known == null ? certified(certPath, cert, keyPath, key) : known;
        if (certified == null) {
            return null;
        }
        accepted.keep(sources, certified);
        if (certified.isFromArchive()) {
            exposure.addSecret(certPath);
        }
        warnOfValidity(cert, certified.leaf());
        String problem = certified.inspectChain().problem(now);
        if (problem != null) {
            cert.warning(Kind.FILE, "clients may reject the certificate, because " + problem);
        }
        return new Certificate(at, certPath, keyPath, certified);
    }

    /** See {@link ExposureGuard#allowsClientKey}. A carried key is the configuration's own. */
    boolean allowsClientKey(Path key, YamlValue value) {
        return carried.holds(key) || exposure.allowsClientKey(key, value);
    }

    private Optional<FileStamp> stamp(Path path) {
        opening.accept(path);
        return FileStamp.of(path);
    }

    private static @Nullable CertifiedKey certified(Path certPath, YamlValue cert, Path keyPath, YamlValue key) {
        TlsLibrary.preload();
        if (PemFile.isPkcs12(certPath)) {
            try {
                return CertifiedKey.read(certPath, keyPath);
            } catch (IOException e) {
                return cert.error(Kind.FILE, ErrorText.of(e));
            }
        }
        List<X509Certificate> chain = read(certPath, cert, PemFile::certificates);
        PrivateKey privateKey = read(keyPath, key, PemFile::privateKey);
        if (chain == null || privateKey == null) {
            return null;
        }
        try {
            return CertifiedKey.of(privateKey, chain);
        } catch (InvalidKeyException e) {
            return key.error(Kind.FILE, keyPath + " " + e.getMessage());
        }
    }

    /** A part of a PEM file. */
    @FunctionalInterface
    interface Part<T> {
        T of(PemFile file) throws IOException;
    }

    static <T> @Nullable T read(Path path, YamlValue value, Part<T> part) {
        try {
            return part.of(PemFile.read(path));
        } catch (IOException e) {
            return value.error(Kind.FILE, ErrorText.of(e));
        }
    }

    private void warnOfValidity(YamlValue cert, X509Certificate leaf) {
        CertificateValidity validity = CertificateValidity.of(leaf);
        String concern = validity.concern(now);
        if (concern != null) {
            boolean isValid = validity.contains(now);
            cert.warning(
                    Kind.FILE,
                    "the certificate " + concern
                            + (isValid ? ". Renew it before then." : ". Replace it with a valid one."));
        }
    }

    /** Reads the name of a file that the caller opens. */
    @Nullable
    Path file(YamlValue value, FileUse use) {
        Path path = path(value, use);
        if (path != null) {
            opening.accept(path);
        }
        return path;
    }

    /** Reads the name of a zone file or a map. */
    @Nullable
    Path file(YamlValue value) {
        Path path = file(value, FileUse.CONTENT);
        return path != null && isFromOthers && isPrivateToNode(path)
                ? value.error(Kind.FILE, path + " is private to the node. Use another file.")
                : path;
    }

    /** Reads the name of a file with credentials, which no route may serve. */
    @Nullable
    Path secret(YamlValue value) {
        return secret(value, FileUse.ofSecret(value));
    }

    @Nullable
    Path secret(YamlValue value, FileUse use) {
        Path path = file(value, use);
        if (path != null) {
            exposure.addSecret(path);
            if (use.isSent()) {
                var _ = allowsSending(path, value);
            }
        }
        return path;
    }

    /** Returns whether a {@link #secret} must not be read, because its text would be sent. Its user must not run. */
    boolean isWithheld(Path path, YamlValue value) {
        return isFromOthers && FileUse.ofSecret(value).isSent() && objectionToSending(path, value) != null;
    }

    /** Returns whether requests and responses may contain the values of a map's file; if not, reports an open door. */
    boolean allowsSendingMap(YamlValue file) {
        if (!isFromOthers) {
            noteSending(file);
            return true;
        }
        Path path = path(file, FileUse.CONTENT);
        return path == null || allowsSending(path, file);
    }

    private boolean allowsSending(Path path, YamlValue value) {
        String objection = objectionToSending(path, value);
        if (objection == null) {
            noteSending(value);
        } else {
            value.openDoor(objection);
        }
        return objection == null;
    }

    private void noteSending(YamlValue value) {
        if (missing == Missing.ELSEWHERE) {
            value.note("the text of this file leaves the node, so each node must allow it in node.files, unless apply"
                    + " --carry carries it.");
        }
    }

    private @Nullable String objectionToSending(Path path, YamlValue value) {
        if (!isFromOthers || carried.holds(path) || exposure.logs().isInNodeFile(value)) {
            return null;
        }
        if (isPrivateToNode(path)) {
            return path + " is private to the node, so the shared configuration may not send it. Use another file.";
        }
        return bounds != null
                ? null
                : "this node does not allow the shared configuration to send the text of " + path
                        + ". Add its directory to node.files in the node file, or carry the file with apply --carry.";
    }

    /** Returns whether a path leads to the node file or to a key that it names, even inside {@code node.files}. */
    private boolean isPrivateToNode(Path path) {
        Path nodeFile = exposure.policy().configurationFile();
        return exposure.isOwnKey(path)
                || (nodeFile != null && ExposureGuard.resolved(nodeFile).equals(ExposureGuard.resolved(path)));
    }

    /**
     * Resolves the name in a zone file's {@code $INCLUDE}.
     *
     * @throws IllegalArgumentException if the zone file may not include it
     */
    Path included(Path zoneFile, String name) {
        return switch (carried.findIncluded(zoneFile, name)) {
            case Lookup.CarriedAt(var path) -> path;
            case Lookup.Forbidden(var reason) -> throw new IllegalArgumentException(reason);
            case Lookup.NotCarried _ -> {
                Path path = zoneFile.resolveSibling(name).normalize();
                if (carried.holds(path) || exposure.isOwnKey(path) || (isFromOthers && exposure.isInCache(path))) {
                    throw new IllegalArgumentException(path + " is private to the node, and cannot be included");
                }
                yield path;
            }
        };
    }

    /** Reads a directory whose files clients may get. It may be created later. */
    @Nullable
    Path exposedDirectory(YamlValue value) {
        Path path = locate(value, FileUse.STATIC_ROOT, this::resolve);
        if (path == null || !exposure.allowsDirectory(path, value)) {
            return null;
        }
        if (!isElsewhere(path, value) && !Files.isDirectory(path)) {
            value.warning(
                    Kind.FILE,
                    Files.exists(path) ? path + " is not a directory" : "directory " + path + " does not exist");
        }
        return path;
    }

    /** Reads the name of a file that clients may get, and returns its content: none if it is on the nodes only. */
    byte @Nullable [] exposedFile(YamlValue value, long maxBytes) {
        Path path = locate(value, FileUse.CONTENT, this::resolve);
        if (path == null || !(carried.holds(path) || exposure.allowsFile(path, value))) {
            return null;
        }
        opening.accept(path);
        return isElsewhere(path, value) ? new byte[0] : bytes(path, value, maxBytes, "a file");
    }

    /** Resolves the path of a Unix socket: {@code name} is the part of {@code value} after {@code unix:}. */
    @Nullable
    Path socket(YamlValue value, String name) {
        Path path = resolve(value, name);
        return path != null && exposure.allowsSocket(path, value) ? path : null;
    }

    /** What is in a map file. */
    @Nullable
    String mapText(Path path, YamlValue value) {
        byte[] bytes = bytes(path, value, MAX_MAP_BYTES, "a map file");
        try {
            return bytes == null ? null : TextFile.decode(bytes);
        } catch (TextFile.Undecodable e) {
            return value.error(Kind.FILE, path + ", " + e.getMessage());
        }
    }

    /** A program to be run: a file, or, where the node's owner names it, also what the system finds by its name. */
    void program(YamlValue value) {
        String name = value.text(TextRule.FILE);
        if (name == null || (!isFromOthers && name.indexOf('/') < 0)) {
            return;
        }
        if (isFromOthers && bounds == null) {
            value.error(
                    Kind.FILE,
                    "this node does not allow the shared configuration to run " + name
                            + ". Add the program's directory to node.files in the node file.");
            return;
        }
        Path path = path(value, FileUse.PROGRAM);
        if (path != null && !isElsewhere(path, value) && !(Files.isRegularFile(path) && Files.isExecutable(path))) {
            value.error(Kind.FILE, path + " is not an executable file");
        }
    }

    /** As {@link #program}, and warns if a name without a directory is not in {@code PATH}. */
    private void installedProgram(YamlValue value) {
        int problems = value.problems().count();
        program(value);
        String name = isFromOthers || value.problems().count() > problems ? null : value.text(TextRule.FILE);
        if (name != null && name.indexOf('/') < 0 && !isInPath(name)) {
            String advice = isProgram(folder.toString(), name)
                    ? "For the program beside the configuration, write ./" + name + "."
                    : "Install it, or write its path.";
            value.warning(Kind.FILE, name + " is not in PATH. " + advice);
        }
    }

    /**
     * Reads a list of a program and its arguments. A program with a path gets an absolute one.
     *
     * @param example such a list, for messages
     */
    public @Nullable List<String> command(YamlValue value, String example) {
        String expected = "a list of the program and its arguments, such as " + example;
        if (value.isEmptyList()) {
            return value.error(Kind.VALUE, "the list is empty (expected: " + expected + ")");
        }
        if (value.isScalar() || value.isMapping()) {
            return value.wrongType(expected);
        }
        List<String> written = value.list(word -> word.text(ARGUMENT));
        if (written == null || written.size() < value.items().size()) {
            return null;
        }
        installedProgram(value.items().getFirst());
        List<String> words = new ArrayList<>(written);
        String program = words.getFirst();
        // A shared configuration runs the very file that node.files has allowed, never one from the PATH.
        if (isFromOthers || program.indexOf('/') >= 0) {
            try {
                words.set(0, folder.resolve(program).normalize().toString());
            } catch (InvalidPathException _) {
                return null; // Reported above.
            }
        }
        return words;
    }

    private static boolean isInPath(String name) {
        String path = System.getenv().getOrDefault("PATH", "/bin:/usr/bin");
        return Arrays.stream(path.split(File.pathSeparator)).anyMatch(directory -> isProgram(directory, name));
    }

    private static boolean isProgram(String directory, String name) {
        var file = new File(directory, name);
        return file.isFile() && file.canExecute();
    }

    /** Resolves the name of a file that the node reads or runs. */
    private @Nullable Path path(YamlValue value, FileUse use) {
        Path path = locate(value, use, this::confined);
        if (path != null) {
            exposure.logs().addInput(path);
        }
        return path;
    }

    /** Returns the carried file of that name, or else what {@code local} resolves. The node file's names are local. */
    private @Nullable Path locate(YamlValue value, FileUse use, YamlValue.Reader<YamlValue, Path> local) {
        String name = value.text(TextRule.FILE);
        if (name == null) {
            return null;
        }
        accepted.noteFileReference();
        return switch (exposure.logs().isInNodeFile(value) ? Lookup.LOCAL : carried.find(name, use, value)) {
            case Lookup.CarriedAt(var path) -> path;
            case Lookup.Forbidden(var reason) -> value.error(Kind.FILE, reason);
            case Lookup.NotCarried _ -> local.read(value);
        };
    }

    /** Resolves a name that {@code node.files} applies to. */
    private @Nullable Path confined(YamlValue value) {
        Path path = resolve(value);
        if (path == null || !exposure.isOutsideBackups(path, value)) {
            return null;
        }
        if (isFromOthers && exposure.isInCache(path)) {
            return value.error(Kind.FILE, path + " is inside the directory of the response cache. Use another one.");
        }
        return bounds == null || bounds.hold(path, value.at())
                ? path
                : value.error(
                        Kind.FILE,
                        path + " is outside the directories that node.files allows on this node (expected: a file in "
                                + bounds + ")");
    }

    private @Nullable Path resolve(YamlValue value) {
        String name = value.text(TextRule.FILE);
        return name == null ? null : resolve(value, name);
    }

    private @Nullable Path resolve(YamlValue value, String name) {
        accepted.noteFileReference();
        try {
            Path path = folder.resolve(name).normalize();
            return carried.holds(path)
                    ? value.error(Kind.FILE, path + " is in the directory of carried files. Use the file's own name.")
                    : path;
        } catch (InvalidPathException e) {
            return value.error(Kind.VALUE, value.shown() + " is not a valid file name: " + e.getReason());
        }
    }

    static byte @Nullable [] bytes(Path path, YamlValue value, long maxBytes, String expected) {
        try {
            if (!Files.exists(path)) {
                return value.error(Kind.FILE, path + " does not exist (expected: " + expected + ")");
            }
            if (!Files.isRegularFile(path) || Files.size(path) > maxBytes) {
                return value.error(Kind.FILE, path + " (expected: " + expected + " of at most " + maxBytes + " bytes)");
            }
            return Files.readAllBytes(path);
        } catch (IOException e) {
            return value.error(Kind.FILE, path + " cannot be read: " + ErrorText.of(path, e));
        }
    }
}
