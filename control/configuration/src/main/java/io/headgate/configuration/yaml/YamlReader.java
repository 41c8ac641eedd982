package io.headgate.configuration.yaml;

import io.headgate.base.ErrorText;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.YamlNode.Mapping;
import io.headgate.configuration.yaml.YamlNode.Member;
import io.headgate.configuration.yaml.YamlNode.Scalar;
import io.headgate.configuration.yaml.YamlNode.ScalarKind;
import io.headgate.configuration.yaml.YamlNode.Sequence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.DocumentStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.events.SequenceStartEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/**
 * Parses one YAML 1.2 document into a {@link YamlNode} tree. It works on parser events, so that the library resolves,
 * expands and constructs nothing on its own. Used for one read.
 *
 * <p>Refused, each with its place: a second document, tags (but see {@link EnvironmentTag}), keys that are not text, a
 * key twice in one mapping, and whatever exceeds the limits. An alias stands for the very node it names; what it would
 * expand to counts against {@link #MAX_NODES}, so that the tree can be walked as if it were expanded.
 */
public final class YamlReader {

    /** Deep enough for any configuration, shallow enough for recursion. */
    static final int MAX_DEPTH = 32;

    /** A million names of DNS with two addresses each. */
    static final int MAX_NODES = 8_000_000;

    /** Characters of a file: room for the same. Larger is a mistake, not a configuration. */
    static final int MAX_CHARACTERS = 128 << 20;

    private static final int MIN_BUFFER = 1 << 10;

    // YAML 1.2.2, 10.3.2: the core schema's tag resolution.
    private static final Pattern NULL = Pattern.compile("null|Null|NULL|~|");
    private static final Pattern BOOLEAN = Pattern.compile("true|True|TRUE|false|False|FALSE");
    private static final Pattern INTEGER = Pattern.compile("[-+]?[0-9]+|0o[0-7]+|0x[0-9a-fA-F]+");
    private static final Pattern DECIMAL = Pattern.compile(
            "[-+]?(\\.[0-9]+|[0-9]+(\\.[0-9]*)?)([eE][-+]?[0-9]+)?|[-+]?\\.(inf|Inf|INF)|\\.(nan|NaN|NAN)");

    /** Only an escape can write it, and UTF-8 has no place for it. */
    private static final Pattern HALF_CHARACTER = Pattern.compile("\\p{Cs}");

    /** A finished node that an alias may name, with the nodes and levels it adds wherever it is named. */
    private record Anchored(YamlNode node, int nodes, int height) {}

    /** Ends the reading at the first problem that leaves no tree to go on with. */
    private static final class Stop extends RuntimeException {
        private static final long serialVersionUID = 1L;
        private final transient SourcePosition at;

        Stop(SourcePosition at, String message) {
            super(message, null, false, false);
            this.at = at;
        }
    }

    private final String file;
    private final ProblemCollector problems;
    private final EnvironmentTag environment;
    private final Iterator<Event> events;
    private final Map<Anchor, Anchored> anchors = new HashMap<>();
    /** What leads to the value being read: keys, and positions in lists. */
    private final ArrayDeque<Object> path = new ArrayDeque<>();

    /** Aliases counted as what they stand for. */
    private int nodes;

    /** Those that are there. */
    private int made;

    private final HeapBudget room;

    private YamlReader(String file, String text, EnvironmentTag environment, ProblemCollector problems) {
        this.environment = environment;
        this.file = file;
        this.problems = problems;
        this.room = HeapBudget.forText(text.length());
        var settings = LoadSettings.builder()
                .setLabel(file)
                .setBufferSize(bufferSize(text))
                .setCodePointLimit(MAX_CHARACTERS)
                .build();
        this.events = new Parse(settings).parseString(text).iterator();
    }

    /** As {@link #read(String, String, ProblemCollector)}, from a file. */
    public static @Nullable YamlNode read(Path file, ProblemCollector problems) {
        String text = text(file, problems);
        return text == null ? null : read(file.toString(), text, problems);
    }

    /** Returns the text of a configuration file, or null after recording why it cannot be read. */
    public static @Nullable String text(Path file, ProblemCollector problems) {
        String name = file.toString();
        try {
            long bytes = Files.size(file);
            if (bytes <= MAX_CHARACTERS) {
                String text = TextFile.read(file);
                if (text.isEmpty() && !Files.isRegularFile(file)) {
                    unreadable(name, "this pipe or device has no data left (expected: a regular file)", problems);
                    return null;
                }
                return text;
            }
            unreadable(
                    name,
                    "the file is too large: " + bytes + " bytes (expected: at most " + MAX_CHARACTERS + ")",
                    problems);
        } catch (TextFile.Undecodable e) {
            problems.error(Kind.FILE, e.at(name), "", e.problem());
        } catch (NoSuchFileException _) {
            unreadable(name, "no such file", problems);
        } catch (IOException e) {
            unreadable(name, "cannot read the file: " + ErrorText.of(file, e), problems);
        }
        return null;
    }

    private static void unreadable(String name, String message, ProblemCollector problems) {
        problems.error(Kind.FILE, SourcePosition.wholeFile(name), "", message);
    }

    /**
     * The library looks ahead to the end of a line, and copies what it has seen of it each time that it reads more.
     * With room for the longest line that is done twice at most.
     */
    private static int bufferSize(String text) {
        int longest = MIN_BUFFER;
        int start = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\n' || c == '\r') {
                longest = Math.max(longest, i - start);
                start = i + 1;
            }
        }
        return Math.max(longest, text.length() - start) + 2;
    }

    /** The document's root, or null when there is none; then at least one error has been recorded. */
    public static @Nullable YamlNode read(String file, String text, ProblemCollector problems) {
        return read(file, text, EnvironmentTag.REJECT, problems);
    }

    /** As above, for a text that may refer to environment variables. */
    public static @Nullable YamlNode read(
            String file, String text, EnvironmentTag environment, ProblemCollector problems) {
        if (text.length() > MAX_CHARACTERS) {
            problems.error(
                    Kind.SYNTAX,
                    SourcePosition.wholeFile(file),
                    "",
                    "the file is too large: " + text.length() + " characters (expected: at most " + MAX_CHARACTERS
                            + ")");
            return null;
        }
        try {
            return new YamlReader(file, text, environment, problems).document();
        } catch (Stop stop) {
            problems.error(Kind.SYNTAX, stop.at, "", String.valueOf(stop.getMessage()));
        } catch (MarkedYamlEngineException e) {
            problems.error(
                    Kind.SYNTAX,
                    place(file, e.getProblemMark()),
                    "",
                    "invalid YAML: " + e.getProblem() + hint(text, e));
        } catch (ReaderException _) {
            refuseUnprintable(file, text, problems);
        } catch (YamlEngineException e) {
            problems.error(Kind.SYNTAX, SourcePosition.wholeFile(file), "", "invalid YAML: " + ErrorText.of(e));
        }
        return null;
    }

    /** What the library cannot know: how people come to write something that is no YAML. */
    private static String hint(String text, MarkedYamlEngineException mistake) {
        Mark at = mistake.getProblemMark().orElse(null);
        if (at == null) {
            return "";
        }
        int[] near = at.getBuffer();
        int index = at.getPointer();
        if (index + 1 < near.length && near[index] == ':' && near[index + 1] > ' ') {
            return ". Inside brackets, quote text that begins with a colon, such as \":8080\".";
        }
        if (index < near.length && near[index] == '`') {
            return ". This looks like a Markdown code fence. Remove the line.";
        }
        // Copied from a page. In the line of the mistake, or the one before.
        boolean hasNoBreakSpace =
                text.lines().skip(Math.max(0, at.getLine() - 1)).limit(2).anyMatch(line -> line.indexOf('\u00A0') >= 0);
        return hasNoBreakSpace
                ? ". This line or the previous one has a no-break space (U+00A0)." + " Replace it with a normal space."
                : "";
    }

    private static void refuseUnprintable(String file, String text, ProblemCollector problems) {
        int index = 0;
        while (index < text.length() && StreamReader.isPrintable(text.codePointAt(index))) {
            index += Character.charCount(text.codePointAt(index));
        }
        problems.error(
                Kind.SYNTAX,
                SourcePosition.of(file, text, index),
                "",
                String.format(
                        "unprintable character U+%04X. Remove it, or write an escape such as \"\\u0007\".",
                        index < text.length() ? text.codePointAt(index) : 0));
    }

    private @Nullable YamlNode document() {
        YamlNode root = null;
        while (events.hasNext()) {
            Event event = events.next();
            if (event instanceof DocumentStartEvent && root != null) {
                throw new Stop(place(event), "a second YAML document begins here. A file may contain only one.");
            }
            if (event instanceof NodeEvent start) {
                root = node(start, 1);
            }
        }
        if (root == null) {
            throw new Stop(
                    new SourcePosition(file, 1, 1),
                    "the file is empty (expected: a mapping with listeners, hosts and pools)");
        }
        return root;
    }

    private YamlNode node(NodeEvent event, int depth) {
        SourcePosition at = place(event);
        if (depth > MAX_DEPTH) {
            throw new Stop(at, "nested deeper than " + MAX_DEPTH + " levels");
        }
        if (event instanceof AliasEvent alias) {
            return aliased(alias, at, depth);
        }
        int before = nodes;
        count(at, 1);
        made++;
        if (!room.has(made)) {
            throw new Stop(
                    at,
                    "not enough memory: the free heap holds at most " + room.mostValues()
                            + " values. Raise the heap size or shorten the file.");
        }
        YamlNode node = switch (event) {
            case ScalarEvent scalar -> scalar(scalar, at);
            case SequenceStartEvent sequence -> sequence(sequence, at, depth);
            case MappingStartEvent mapping -> mapping(mapping, at, depth);
            default -> throw new Stop(at, "unexpected " + event.getEventId());
        };
        event.getAnchor().ifPresent(anchor -> anchors.put(anchor, new Anchored(node, nodes - before, height(node))));
        return node;
    }

    private YamlNode aliased(AliasEvent alias, SourcePosition at, int depth) {
        Anchored anchored = anchors.get(alias.getAlias());
        if (anchored == null) {
            throw new Stop(
                    at,
                    "alias *" + alias.getAlias().getValue() + " has no anchor that ends before it."
                            + " Define the anchor first, outside the alias's parents.");
        }
        if (depth + anchored.height - 1 > MAX_DEPTH) {
            throw new Stop(at, "nested deeper than " + MAX_DEPTH + " levels");
        }
        count(at, anchored.nodes);
        return anchored.node;
    }

    private static int height(YamlNode node) {
        int below = switch (node) {
            case Scalar _ -> 0;
            case Sequence sequence ->
                sequence.items().stream().mapToInt(YamlReader::height).max().orElse(0);
            case Mapping mapping ->
                mapping.members().values().stream()
                        .mapToInt(member -> height(member.value()))
                        .max()
                        .orElse(0);
        };
        return below + 1;
    }

    private void count(SourcePosition at, int more) {
        nodes += more;
        if (nodes > MAX_NODES) {
            throw new Stop(at, "the file has more than " + MAX_NODES + " values once aliases are expanded");
        }
    }

    private Scalar scalar(ScalarEvent event, SourcePosition at) {
        String text = event.getValue();
        if (event.getScalarStyle() == ScalarStyle.DOUBLE_QUOTED
                && HALF_CHARACTER.matcher(text).find()) {
            throw new Stop(at, "unpaired surrogate escape. Write both halves, such as \"\\ud83d\\ude00\".");
        }
        if (event.getTag().isPresent() && event.getTag().get().equals(EnvironmentTag.NAME)) {
            return fromEnvironment(text, at);
        }
        refuseTag(event.getTag(), at);
        ScalarKind kind = event.isPlain() ? plainKind(text) : ScalarKind.TEXT;
        return new Scalar(at, kind, text, contentColumns(event));
    }

    private Scalar fromEnvironment(String written, SourcePosition at) {
        return switch (environment) {
            case REJECT ->
                throw new Stop(
                        at,
                        "!env works only in the configuration file or node file that a node is started with,"
                                + " not in a shared configuration or any other document. Write the value itself.");
            case KEEP -> new Scalar(at, ScalarKind.TEXT, EnvironmentTag.NAME + " " + written, -1);
            case EXPAND -> expanded(written, at);
        };
    }

    /** The value is one scalar whatever it contains, and never null. */
    private Scalar expanded(String written, SourcePosition at) {
        String text = switch (EnvironmentExpansion.of(written, System::getenv)) {
            case EnvironmentExpansion.Expanded(var value) -> value;
            case EnvironmentExpansion.Failed(var message) -> {
                problems.finalError(Kind.VALUE, at, pathText(), message);
                yield "";
            }
        };
        problems.hide(at, text);
        ScalarKind kind = plainKind(text);
        return new Scalar(at, kind == ScalarKind.NULL ? ScalarKind.TEXT : kind, text, Scalar.FROM_ENVIRONMENT);
    }

    private static ScalarKind plainKind(String text) {
        char first = text.isEmpty() ? '~' : text.charAt(0);
        if ("nN~".indexOf(first) >= 0 && NULL.matcher(text).matches()) {
            return ScalarKind.NULL;
        }
        if ("tTfF".indexOf(first) >= 0 && BOOLEAN.matcher(text).matches()) {
            return ScalarKind.BOOLEAN;
        }
        if ("+-.0123456789".indexOf(first) < 0) {
            return ScalarKind.TEXT;
        }
        if (INTEGER.matcher(text).matches()) {
            return ScalarKind.INTEGER;
        }
        return DECIMAL.matcher(text).matches() ? ScalarKind.DECIMAL : ScalarKind.TEXT;
    }

    private static int contentColumns(ScalarEvent event) {
        ScalarStyle style = event.getScalarStyle();
        int quote = style == ScalarStyle.PLAIN ? 0 : 1;
        boolean onOneLine = style != ScalarStyle.LITERAL && style != ScalarStyle.FOLDED;
        int written = event.getEndMark().map(Mark::getIndex).orElse(0)
                - event.getStartMark().map(Mark::getIndex).orElse(0);
        String text = event.getValue();
        return onOneLine && written == text.codePointCount(0, text.length()) + 2 * quote ? quote : -1;
    }

    private Sequence sequence(SequenceStartEvent start, SourcePosition at, int depth) {
        refuseTag(start.getTag(), at);
        List<YamlNode> items = new ArrayList<>(1); // as most are, in a large file
        while (events.next() instanceof NodeEvent event) {
            path.addLast(items.size());
            items.add(node(event, depth + 1));
            path.removeLast();
        }
        return new Sequence(at, items);
    }

    private Mapping mapping(MappingStartEvent start, SourcePosition at, int depth) {
        refuseTag(start.getTag(), at);
        var members = LinkedHashMap.<String, Member>newLinkedHashMap(1);
        while (events.next() instanceof NodeEvent event) {
            SourcePosition keyAt = place(event);
            String key = key(event, keyAt, depth + 1);
            path.addLast(key);
            YamlNode value = node((NodeEvent) events.next(), depth + 1);
            Member earlier = members.putIfAbsent(key, new Member(keyAt, value));
            if (earlier != null) {
                problems.error(
                        Kind.DUPLICATE,
                        keyAt,
                        pathText(),
                        "duplicate key, first set at line " + earlier.keyAt().line());
            }
            path.removeLast();
        }
        return new Mapping(at, members);
    }

    private String pathText() {
        var text = new StringBuilder();
        for (Object step : path) {
            if (step instanceof Integer position) {
                text.append('[').append(position).append(']');
            } else {
                text.append(text.isEmpty() ? "" : ".").append(step);
            }
        }
        return text.toString();
    }

    /** Messages show keys, so only a host's name, which is no secret, may come from the environment. */
    private String key(NodeEvent event, SourcePosition at, int depth) {
        boolean isHostName = event instanceof ScalarEvent && path.size() == 1 && path.contains("hosts");
        if (event instanceof ScalarEvent scalar && !isHostName) {
            refuseTag(scalar.getTag(), at);
        }
        YamlNode key = node(event, depth);
        if (key instanceof Scalar scalar && scalar.isFromEnvironment()) {
            if (!isHostName) {
                throw misplacedEnvironmentTag(at);
            }
            return scalar.text();
        }
        if (key instanceof Scalar(var _, var kind, var text, var _)) {
            // The keys of a cache's ttl are statuses, for which quotes would be a surprise.
            if (kind == ScalarKind.TEXT || (kind == ScalarKind.INTEGER && "ttl".equals(path.peekLast()))) {
                return text;
            }
            throw new Stop(
                    at, "key " + text + " is " + kind.words() + ", but keys must be text. Quote it: \"" + text + "\"");
        }
        throw new Stop(at, "this key is a list or a mapping, but keys must be text");
    }

    private static void refuseTag(Optional<String> tag, SourcePosition at) {
        tag.ifPresent(name -> {
            throw name.equals(EnvironmentTag.NAME)
                    ? misplacedEnvironmentTag(at)
                    : new Stop(at, "YAML tags are not supported. Remove the tag " + name + ".");
        });
    }

    private static Stop misplacedEnvironmentTag(SourcePosition at) {
        return new Stop(
                at,
                "!env applies to one value or to the name of a host, not to another key, a list or a mapping."
                        + " Example: !env \"${PORT}\"");
    }

    private SourcePosition place(Event event) {
        return place(file, event.getStartMark());
    }

    private static SourcePosition place(String file, Optional<Mark> mark) {
        return mark.map(m -> new SourcePosition(file, m.getLine() + 1, m.getColumn() + 1))
                .orElseGet(() -> SourcePosition.wholeFile(file));
    }
}
