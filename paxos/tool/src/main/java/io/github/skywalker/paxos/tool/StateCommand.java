package io.github.skywalker.paxos.tool;

import com.google.gson.JsonObject;
import io.github.skywalker.api.NodeException;
import io.github.skywalker.api.records.Schema;
import io.github.skywalker.paxos.admin.data.Arguments;
import io.github.skywalker.paxos.admin.data.States;
import io.github.skywalker.paxos.admin.data.Target;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A command that reads the state of a group or of shards, in a cluster or in a backup. */
abstract class StateCommand extends DataCommand {

  /** Runs the operation of the command once. */
  interface Source {
    JsonObject read(Map<String, List<String>> parameters) throws IOException;
  }

  @Parameters(index = "0", paramLabel = "NAME", description = "a group, or the name of shards")
  private String name = "";

  @Option(
      names = "--backup",
      paramLabel = "DIRECTORY",
      description = "reads a backup; needs no cluster and no token")
  private @Nullable Path backup;

  @Option(
      names = "--types",
      paramLabel = "FILE",
      description = "the description of the types, for a backup of 0.8.0, which has none")
  private @Nullable Path typesFile;

  /** Runs the command, and returns its exit code. */
  abstract int run(Source source) throws IOException;

  /** Does in this process what the operation with the name of the command does in a node. */
  abstract JsonObject read(States states, Target target, Arguments given);

  @Override
  final int run() throws IOException {
    if (backup == null && typesFile != null) {
      throw new IllegalArgumentException("--types needs --backup. A node knows the types.");
    } else if (backup == null) {
      return run(parameters -> {
        Map<String, List<String>> all = new HashMap<>(parameters);
        all.put("name", List.of(name));
        return ask(spec.name(), all);
      });
    }
    Optional<String> types =
        typesFile == null ? Optional.empty() : Optional.of(Files.readString(typesFile));
    types.ifPresent(Schema::parse);
    try (BackupStates states = new BackupStates(backup, types, this::note)) {
      Target target = states.targetOf(name);
      return run(parameters -> read(states, target, new Arguments(parameters)));
    } catch (NodeException | UncheckedIOException unreadable) {
      throw new IOException(unreadable.getMessage(), unreadable);
    }
  }
}
