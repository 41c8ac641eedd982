package io.headgate.cli;

import io.headgate.base.DurableFiles;
import io.headgate.base.ErrorText;
import io.headgate.component.config.NodeFile;
import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.configuration.read.ReferencedFiles;
import io.headgate.configuration.yaml.ConfigProblem;
import io.headgate.configuration.yaml.ProblemCollector;
import io.headgate.configuration.yaml.SpellingSuggestions;
import io.headgate.configuration.yaml.TextFile;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlNode.Mapping;
import io.headgate.configuration.yaml.YamlReader;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.member.StoreConnectionSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The user's named store connections, kept in a file so that commands need no connection options. Immutable.
 *
 * <pre>
 * current: lab
 * contexts:
 *   lab: { endpoints: ["127.0.0.1:2379"] }
 *   shop: { endpoints: ["https://10.0.0.1:2379", "https://10.0.0.2:2379"], ca: ca.pem, cert: me.pem, key: me.key }
 * </pre>
 *
 * @param file may not be there
 * @param current the one that commands use; null: none
 * @param stores each written as a node's file says where its store is; files are beside this one
 * @param unusable those whose certificates or keys cannot be read, with what is wrong; the others can be used
 */
public record StoreContexts(
        Path file,
        @Nullable String current,
        SortedMap<String, StoreConnectionSettings> stores,
        SortedMap<String, List<String>> unusable) {
    private static final Pattern CURRENT = Pattern.compile("(?m)^current:.*$");

    /** The key {@code contexts} in block style, up to its first entry, whose indentation is the group. */
    private static final Pattern CONTEXTS =
            Pattern.compile("(?m)^contexts: *(?:#.*)?\\R(?: *(?:#.*)?\\R)*( +)(?=[^\\s#{])");

    public StoreContexts {
        stores = Collections.unmodifiableSortedMap(new TreeMap<>(stores));
        unusable = Collections.unmodifiableSortedMap(new TreeMap<>(unusable));
    }

    /** Where the file is. */
    public static Path place(Map<String, String> environment, String home) {
        String named = environment.get("HEADGATE_CONTEXTS");
        if (named != null) {
            return Path.of(named);
        }
        String folder = environment.get("XDG_CONFIG_HOME");
        return (folder == null ? Path.of(home, ".config") : Path.of(folder)).resolve("headgate/contexts.yaml");
    }

    /**
     * Reads them; none if there is no file.
     *
     * @throws ConfigRejectedException with all that is wrong in it
     */
    public static StoreContexts read(Path file) {
        if (!Files.exists(file)) {
            return new StoreContexts(file, null, new TreeMap<>(), new TreeMap<>());
        }
        var problems = new ProblemCollector();
        StoreContexts read = null;
        try {
            if (YamlReader.read(file.toString(), TextFile.read(file), problems) instanceof Mapping root) {
                ReferencedFiles files = ReferencedFiles.beside(file, _ -> {});
                read = new YamlValue(root, "", problems).object(section -> {
                    String current = section.read("current", value -> value.text(TextRule.NAME));
                    var stores = new TreeMap<String, StoreConnectionSettings>();
                    var unusable = new TreeMap<String, List<String>>();
                    for (YamlValue.Named named : Objects.requireNonNullElse(
                            section.read("contexts", YamlValue::named), List.<YamlValue.Named>of())) {
                        ProblemCollector own = new ProblemCollector();
                        StoreConnectionSettings store =
                                NodeFile.store(files, root, named.value().toldTo(own));
                        if (own.refused() && own.sorted().stream().allMatch(StoreContexts::isOfAFile)) {
                            unusable.put(named.name(), own.texts());
                        } else {
                            problems.addAll(own);
                        }
                        if (store != null) {
                            stores.put(named.name(), store);
                        }
                    }
                    return new StoreContexts(file, current, stores, unusable);
                });
            }
        } catch (IOException e) {
            throw new ConfigRejectedException(List.of(ErrorText.of(e)));
        }
        if (read == null || problems.refused()) {
            throw new ConfigRejectedException(problems.texts());
        }
        return read;
    }

    /** A certificate that has moved is a matter of its own context: the file says what it should. */
    private static boolean isOfAFile(ConfigProblem problem) {
        return problem.kind() == ConfigProblem.Kind.FILE;
    }

    /**
     * One of them.
     *
     * @throws ConfigRejectedException if there is none of that name, or if its files cannot be read
     */
    public StoreConnectionSettings store(String name) {
        List<String> wrong = unusable.get(name);
        if (wrong != null) {
            throw new ConfigRejectedException(wrong);
        }
        StoreConnectionSettings store = stores.get(name);
        if (store == null) {
            List<String> names = List.copyOf(stores.keySet());
            throw new ConfigRejectedException(
                    List.of("context " + name + ProblemCollector.didYouMean(SpellingSuggestions.to(name, names))
                            + " (expected: "
                            + (names.isEmpty() ? "contexts in " + file : "one of " + ProblemCollector.listed(names))
                            + ")"));
        }
        return store;
    }

    /** Has commands use another one from now on; what else is in the file stays as it is written. */
    public void use(String name) throws IOException {
        store(name);
        String text = TextFile.read(file);
        String line = "current: " + name;
        Matcher before = CURRENT.matcher(text);
        DurableFiles.replaceTarget(file, before.find() ? before.replaceFirst(line) : line + "\n" + text);
    }

    /**
     * Adds a context unless it exists, and makes it the current one if there is none. The file's other lines stay.
     *
     * @param store its settings, as one line of YAML
     */
    public void add(String name, String store) throws IOException {
        if (stores.containsKey(name) || unusable.containsKey(name)) {
            return;
        }
        String text = Files.exists(file) ? TextFile.read(file) : "";
        Matcher list = CONTEXTS.matcher(text);
        String entry = name + ": " + store + "\n";
        if (list.find()) {
            text = text.substring(0, list.end()) + entry + list.group(1) + text.substring(list.end());
        } else if (!text.contains("contexts")) {
            text += (text.isEmpty() || text.endsWith("\n") ? "" : "\n") + "contexts:\n  " + entry;
        } else {
            throw new IOException(
                    file + ": cannot add a context to a list in this style. Add it yourself: " + entry.strip());
        }
        DurableFiles.replaceTarget(file, text);
        if (current == null) {
            read(file).use(name);
        }
    }
}
