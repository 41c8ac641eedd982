package io.headgate.importer.output;

import io.headgate.importer.source.Ledger;
import io.headgate.importer.source.SourceLine;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Words the comments that refer to the source, with file names relative to the main file's directory. Immutable. */
public final class SourceComments {
    private final String directory;

    public SourceComments(Path mainFile) {
        Path parent = mainFile.getParent();
        directory = parent == null ? "" : parent + File.separator;
    }

    /** Returns a place such as {@code sites/app.conf:12}. A file in another directory keeps its whole path. */
    public SourceLine place(SourceLine at) {
        return at.file().startsWith(directory)
                ? new SourceLine(at.file().substring(directory.length()), at.line())
                : at;
    }

    /**
     * Returns the wordings of a comment, from the longest to the shortest: with the text of every directive, with that
     * of the first, and with only the places.
     */
    List<String> wordings(List<Ledger.Entry> directives) {
        List<String> texts = new ArrayList<>();
        List<String> places = new ArrayList<>();
        SourceLine previous = null;
        for (Ledger.Entry directive : directives) {
            SourceLine at = directive.at();
            String place = previous != null && at.file().equals(previous.file())
                    ? String.valueOf(at.line())
                    : place(at).toString();
            texts.add(place + ": " + directive.text());
            if (!at.equals(previous)) {
                places.add(place);
            }
            previous = at;
        }
        String all = String.join(", ", places);
        return List.of(
                String.join("; ", texts), all + ": " + directives.getFirst().text(), all);
    }
}
