package io.github.skywalker.examples.journey;

import com.google.common.io.Closer;
import io.github.skywalker.examples.journey.importer.Importer;
import io.github.skywalker.examples.journey.importer.LiveSource;
import io.github.skywalker.examples.journey.importer.Progress;
import io.github.skywalker.examples.journey.importer.Snapshot;
import io.github.skywalker.examples.journey.importer.Target;
import io.github.skywalker.examples.service.net.Addresses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code journey import}. */
@Command(
    name = "import",
    footer = {"Examples:", "  journey import redis://127.0.0.1:6379", "  journey import dump.rdb"},
    mixinStandardHelpOptions = true,
    description = {
      "Copies the keys of Redis or Valkey into a running cluster, with their expiry times.",
      "It checks the whole source before it writes, and compares all keys afterwards."
    })
final class ImportCommand implements Callable<Integer> {

  private static final Pattern DATABASE = Pattern.compile("(\\d{1,9})(?::(\\d{1,9}))?");

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "SOURCE",
      arity = "1..*",
      description =
          "an RDB file, or a running server or cluster as redis://[USER@]HOST[:PORT]; rediss:// for"
              + " TLS")
  private List<String> sources = List.of();

  @Option(
      names = "--servers",
      paramLabel = "HOST:PORT",
      split = ",",
      defaultValue = "127.0.0.1:8001,127.0.0.1:8002,127.0.0.1:8003",
      description = "client addresses of journey's servers; default: ${DEFAULT-VALUE}")
  private List<String> servers = List.of();

  @Option(
      names = "--db",
      paramLabel = "FROM[:TO]",
      split = ",",
      description = "databases to import, each with its new number; default: all")
  private List<String> databases = new ArrayList<>();

  @Option(
      names = "--replace",
      description = "import although the cluster has keys, and overwrite those of the same name")
  private boolean replaces;

  @Option(
      names = "--skip-unsupported",
      description = "leave out keys that journey cannot read or store")
  private boolean skipsUnsupported;

  @Option(
      names = "--temp-dir",
      paramLabel = "DIR",
      defaultValue = "${sys:java.io.tmpdir}",
      description = "directory for the snapshot of a running source; default: ${DEFAULT-VALUE}")
  private Path temporary = Path.of("");

  @Mixin private SourceFlags sourceFlags = new SourceFlags();
  @Mixin private ConnectionFlags access = new ConnectionFlags();

  @Override
  public Integer call() throws IOException, InterruptedException {
    Progress progress = new Progress(spec.commandLine().getOut(), System::nanoTime);
    Importer.Options options = new Importer.Options(databaseNumbers(), replaces, skipsUnsupported);
    try (Closer closer = Closer.create();
        Target target =
            new Target(servers.stream().map(Addresses::parse).toList(), access.connector())) {
      List<Snapshot> snapshots = new ArrayList<>();
      List<LiveSource> running = new ArrayList<>();
      for (String source : sources) {
        if (SourceFlags.isUrl(source)) {
          running.add(closer.register(sourceFlags.open(source, temporaryDirectory(), progress)));
        } else {
          snapshots.add(new Snapshot(file(source), source));
        }
      }
      Importer importer = new Importer(target, options, progress, System::nanoTime, Thread::sleep);
      importer.prepare();
      for (LiveSource source : running) {
        snapshots.addAll(source.save());
      }
      importer.run(snapshots);
      running.forEach(LiveSource::reportChanges);
    }
    return 0;
  }

  private Map<Integer, Integer> databaseNumbers() {
    Map<Integer, Integer> numbers = new HashMap<>();
    for (String text : databases) {
      Matcher parts = DATABASE.matcher(text);
      if (!parts.matches()) {
        throw new IllegalArgumentException(
            "--db needs a number, or two such as 3:0; got \"" + text + "\"");
      }
      int from = Integer.parseInt(parts.group(1));
      int to = parts.group(2) == null ? from : Integer.parseInt(parts.group(2));
      if (numbers.containsValue(to) || numbers.put(from, to) != null) {
        throw new IllegalArgumentException("--db names a database twice, in \"" + text + "\"");
      }
    }
    return numbers;
  }

  private Path temporaryDirectory() {
    if (!Files.isDirectory(temporary)) {
      throw new IllegalArgumentException("There is no directory " + temporary + " for --temp-dir");
    }
    return temporary;
  }

  private static Path file(String name) {
    Path file = Path.of(name);
    if (!Files.isRegularFile(file)) {
      throw new IllegalArgumentException(
          "There is no regular file "
              + name
              + ". A running source is written as redis://HOST:PORT");
    }
    return file;
  }
}
