package io.headgate.coordination;

import io.headgate.property.Hegel;
import io.headgate.property.Settings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Runs all checks of the search in one call, for a search that may be faulty. */
final class SearchChecks {
    private SearchChecks() {}

    /** The first mistake; empty if there is none. */
    static String mistake() {
        try {
            CoordinationSearchTest.symmetric().forEach(CoordinationSearchTest::countsAlike);
            var settings = new Settings().seed(1).database("disabled").testCases(200);
            Hegel.test(CoordinationSearchTest::agreesOnDrawnObjects, settings);
            Hegel.test(CoordinationSearchTest::agreesOnDrawnSpecifications, settings);
            return Stream.of(Classified.wrongClaims(), Classified.published(), Classified.derived())
                    .flatMap(List::stream)
                    .map(Classified::mistake)
                    .filter(mistake -> !mistake.isEmpty())
                    .findFirst()
                    .orElseGet(SearchChecks::mistakeInCounts);
        } catch (RuntimeException | AssertionError wrong) {
            return wrong.toString();
        }
    }

    /** A history too many or too few can be without consequence for any verdict. */
    private static String mistakeInCounts() {
        try {
            String table = Classified.table();
            return Files.readString(Path.of("../../docs/reference/coordination.md"))
                            .contains(table)
                    ? ""
                    : table;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
