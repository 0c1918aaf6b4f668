package io.github.skywalker.examples.saber.importer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.TextFile;
import io.github.skywalker.examples.saber.shell.Connector;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code saber import}. */
@Command(
    name = "import",
    mixinStandardHelpOptions = true,
    description = {
      "Copies the tree of a running ZooKeeper, or of its data directory, to a running saber.",
      "Data, ACLs, stats and sequence counters are kept. Stop the clients that write first: the"
          + " exit code is 3 if the source changes during the import."
    },
    footer = {
      "Examples:",
      "  saber import --from zookeeper:2181 --to a:2181",
      "  saber import --from-dir /var/lib/zookeeper --to a:2181"
    })
public final class ImportCommand implements Callable<Integer> {

  private static final int SOURCE_CHANGED = 3;

  @Spec private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

  @Option(names = "--from", paramLabel = "HOST:PORT,...", description = "servers of ZooKeeper")
  private String from = "";

  @Option(
      names = "--from-dir",
      paramLabel = "DIR",
      description =
          "dataDir of a stopped ZooKeeper, instead of --from; keeps container and TTL nodes")
  private @Nullable Path fromDirectory;

  @Option(
      names = "--from-log-dir",
      paramLabel = "DIR",
      description = "its dataLogDir, if it has one")
  private @Nullable Path fromLogs;

  @Option(
      names = {"--to", "--servers"},
      paramLabel = "HOST:PORT,...",
      description = "servers of saber; default: those of \"saber cluster\", ${DEFAULT-VALUE}")
  private String to = Connector.LOCAL_CLUSTER;

  @Option(
      names = "--from-auth-file",
      paramLabel = "FILE",
      description = "digest credentials for the source, USER:PASSWORD in each line")
  private @Nullable Path fromAuth;

  @Option(
      names = "--to-auth-file",
      paramLabel = "FILE",
      description = "digest credentials for the target")
  private @Nullable Path toAuth;

  @Option(
      names = "--from-config",
      paramLabel = "FILE",
      description = "properties of ZooKeeper's client for the source, such as those for TLS")
  private @Nullable Path fromConfig;

  @Option(
      names = "--to-config",
      paramLabel = "FILE",
      description = "properties of ZooKeeper's client for the target")
  private @Nullable Path toConfig;

  @Option(
      names = "--wait",
      paramLabel = "SECONDS",
      defaultValue = "15",
      description = "time limit for connecting; default ${DEFAULT-VALUE}")
  private int waitSeconds;

  @Option(
      names = "--replace",
      description = "first delete each top-level node of the target that the source has as well")
  private boolean replace;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (from.contains("/") || to.contains("/")) {
      throw new IllegalArgumentException(
          "The whole tree is copied: give --from and --to as HOST:PORT, without a path");
    }
    if (from.isEmpty() == (fromDirectory == null)) {
      throw new IllegalArgumentException(
          "Give either --from with the servers of ZooKeeper, or --from-dir with its dataDir");
    }
    if (fromDirectory == null ? fromLogs != null : fromAuth != null || fromConfig != null) {
      throw new IllegalArgumentException(
          "--from-log-dir belongs to --from-dir; --from-auth-file and --from-config belong to"
              + " --from");
    }
    PrintWriter out = spec.commandLine().getOut();
    try {
      return fromDirectory == null ? copyRunning(out) : copyStored(fromDirectory, out);
    } catch (KeeperException.NoAuthException denied) {
      throw new IOException(
          "The target denies permission. Give credentials with --to-auth-file.", denied);
    } catch (KeeperException failure) {
      throw new IOException("The import has failed: " + failure.getMessage(), failure);
    }
  }

  private int copyRunning(PrintWriter out)
      throws IOException, InterruptedException, KeeperException {
    ZooKeeper source = open(from, fromConfig, fromAuth);
    try {
      ZooKeeper target = open(to, toConfig, toAuth);
      try {
        return copy(source, target, out);
      } finally {
        target.close();
      }
    } finally {
      source.close();
    }
  }

  private int copyStored(Path directory, PrintWriter out)
      throws IOException, InterruptedException, KeeperException {
    Connector.silenceZooKeeper();
    StoredTree tree = StoredTree.read(directory, fromLogs, out);
    ZooKeeper target = open(to, toConfig, toAuth);
    try {
      TreeWriter writer = new TreeWriter(target, out);
      writer.checkTarget();
      writer.checkSchemes(tree.nodes());
      writer.makeRoom(tree.nodes(), replace);
      writer.write(tree.nodes());
    } finally {
      target.close();
    }
    out.printf(
            "Copied %,d nodes as of zxid 0x%x; left out %,d ephemeral nodes.%n",
            tree.nodes().size() - 1, tree.zxid(), tree.ephemerals())
        .flush();
    return CommandLine.ExitCode.OK;
  }

  private ZooKeeper open(String servers, @Nullable Path config, @Nullable Path auth)
      throws IOException, InterruptedException {
    List<String> credentials =
        auth == null
            ? List.of()
            : TextFile.read(auth).lines().filter(line -> !line.isBlank()).toList();
    if (!credentials.stream().allMatch(line -> line.contains(":"))) {
      throw new IllegalArgumentException("Each line of " + auth + " must be USER:PASSWORD");
    }
    // Events are ignored, because a lost connection also fails the requests.
    ZooKeeper client = new Connector(config, waitSeconds).open(servers, event -> {});
    credentials.forEach(line -> client.addAuthInfo("digest", line.getBytes(UTF_8)));
    return client;
  }

  private int copy(ZooKeeper source, ZooKeeper target, PrintWriter out)
      throws IOException, InterruptedException, KeeperException {
    TreeWriter writer = new TreeWriter(target, out);
    writer.checkTarget();
    if (replace) {
      requireTwoClusters(source, target);
    }
    SourceTree tree = SourceTree.read(source, out);
    writer.checkSchemes(tree.entries());
    writer.makeRoom(tree.entries(), replace);
    writer.write(tree.entries());
    out.printf(
            "Copied %,d nodes; left out %,d ephemeral nodes. Container and TTL nodes have become"
                + " persistent.%n",
            tree.entries().size() - 1, tree.ephemerals())
        .flush();
    List<String> changed = tree.changedPaths();
    if (changed.isEmpty()) {
      return CommandLine.ExitCode.OK;
    }
    out.printf(
            "%,d nodes of the source have changed meanwhile, such as %s. Stop its clients, and"
                + " repeat the import with --replace.%n",
            changed.size(), changed.get(0))
        .flush();
    return SOURCE_CHANGED;
  }

  /**
   * Fails if source and target are the same cluster, because {@code --replace} would then delete
   * the source. One cluster can have several addresses, so the test creates a marker node in the
   * target and looks for it in the source.
   */
  private static void requireTwoClusters(ZooKeeper source, ZooKeeper target)
      throws IOException, InterruptedException, KeeperException {
    String marker =
        target.create(
            "/import-" + UUID.randomUUID(),
            null,
            ZooDefs.Ids.OPEN_ACL_UNSAFE,
            CreateMode.EPHEMERAL);
    // The next request of the session waits for the sync.
    source.sync("/", (code, path, _) -> {}, null);
    boolean isSame = source.exists(marker, false) != null;
    target.delete(marker, -1);
    if (isSame) {
      throw new IOException("--from and --to are the same cluster. Nothing was copied.");
    }
  }
}
