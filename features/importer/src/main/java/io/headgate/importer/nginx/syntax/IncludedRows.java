package io.headgate.importer.nginx.syntax;

import java.nio.file.Path;
import java.util.List;

/**
 * A file that a table such as {@code map} includes.
 *
 * @param path absolute
 * @param pattern the argument of the {@code include}
 * @param isMapFile whether Headgate reads the same rows from it as nginx
 * @param end the number of rows that the table has up to the end of this file
 */
public record IncludedRows(Path path, String pattern, List<NginxDirective> rows, boolean isMapFile, int end) {}
