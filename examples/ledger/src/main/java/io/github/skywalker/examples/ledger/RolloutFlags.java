package io.github.skywalker.examples.ledger;

import picocli.CommandLine.Option;

/** The options of {@code server} and {@code cluster} that concern the versions of the ledger. */
final class RolloutFlags {
  @Option(
      names = "--release",
      paramLabel = "NUMBER",
      converter = Release.Converter.class,
      description =
          "imitates a release, to try a rollout: 1.0 lacks split, and 2.0 has a deliberate bug in"
              + " it; default: ${DEFAULT-VALUE}")
  Release release = Release.NEWEST;

  @Option(
      names = "--manual-raise",
      description = "new commands work only after \"skywalker raise-versions\"")
  boolean raisesManually;
}
