package io.github.skywalker.examples.journey.importer;

import java.nio.file.Path;

/**
 * An RDB file to import.
 *
 * @param origin the name of the file or server, for messages
 */
public record Snapshot(Path path, String origin) {}
