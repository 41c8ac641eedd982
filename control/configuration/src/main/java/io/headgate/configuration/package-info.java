/**
 * Reads, validates and reloads Headgate's configuration.
 *
 * <p>{@code ConfigReader} turns one YAML file into either a {@code Configuration} or the list of all its
 * {@code ConfigProblem}s. A {@code Configuration} is an immutable tree of records in which every default is resolved,
 * every name refers to an object that exists and every value is in range, so its users have nothing left to validate.
 * {@code ConfigReloader} reads a {@code ConfigSource}, compiles the result and activates it, completely or not at all,
 * at start and after every change.
 *
 * <ul>
 *   <li>{@code configuration.yaml}: the YAML parser, typed access to values, and problems with their positions.
 *   <li>{@code configuration.model}: the records of a validated configuration.
 *   <li>{@code configuration.read}: one reader for each section, from YAML to the model.
 *   <li>{@code configuration.tls}: the readers and checks for issuers and client certificates.
 *   <li>{@code configuration.zone}: the names, generated records and warnings of DNS zones.
 *   <li>{@code configuration.compile}: from the model to the data plane's snapshot.
 *   <li>{@code configuration.filter}: the types of HTTP filters, each with its key.
 *   <li>{@code configuration.objects}: a configuration as separate objects, for sharing and diffing.
 *   <li>{@code configuration.file}: change detection and access restrictions for files.
 *   <li>{@code configuration.error}: turns failures into reasons, so that a node keeps serving.
 * </ul>
 *
 * <h2>Reading a file</h2>
 *
 * <ol>
 *   <li>Call {@code ConfigReader.read}.
 *   <li>Switch over the {@code ConfigResult}: show the problems of an {@code Invalid}, and also the warnings of a
 *       {@code Valid}.
 *   <li>Treat the files that the model names (certificates, keys) as checked at the time of reading only. They may
 *       change afterwards.
 * </ol>
 *
 * {@snippet lang=java :
 * switch (ConfigReader.read(Path.of("front.yaml"))) {
 *     case ConfigResult.Valid(var configuration, var warnings) -> start(configuration, warnings);
 *     case ConfigResult.Invalid(var problems) -> problems.forEach(System.err::println);
 * }
 * }
 *
 * <h2>Design notes</h2>
 *
 * <p>One pass over the YAML events builds a tree in which every key and value has its line and column. One pass over
 * the tree builds the records and finds all problems. The published JSON Schema ({@code front.schema.json}, for
 * editors) describes the same language. Tests compare the two with a schema validator, which the program itself does
 * not load: it would take longer than the start-up budget of the whole program.
 */
@NullMarked
package io.headgate.configuration;

import org.jspecify.annotations.NullMarked;
