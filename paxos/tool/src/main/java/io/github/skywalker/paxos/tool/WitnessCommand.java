package io.github.skywalker.paxos.tool;

import static java.util.Objects.requireNonNullElse;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.ManagedOptions;
import io.github.skywalker.api.Member;
import io.github.skywalker.api.Membership;
import io.github.skywalker.api.Node;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.paxos.DataPaths;
import io.github.skywalker.paxos.PaxosNode;
import io.github.skywalker.paxos.admin.AdminOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The command {@code skywalker witness}. */
@Command(
    name = WitnessCommand.NAME,
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Runs a witness for any service: a node that votes, but has no state machines.",
      "Name it with --id and --members, with --id, --address and --follow, or, in a managed"
          + " cluster, with --address, --zone and --join."
    },
    footer = {
      "Examples:",
      "  skywalker witness --id 3 --members 1=a:7001,2=b:7001,3=c:7001 --data witness --tls tls",
      "  skywalker witness --id 4 --address d:7001 --follow 1=a:7001,2=b:7001 --data witness --tls"
          + " tls",
      "  skywalker witness --address c:7001 --zone c --join a:7001,b:7001,c:7001 --data data --tls"
          + " tls"
    })
final class WitnessCommand implements Callable<Integer> {

  static final String NAME = "witness";

  private static final int LEAST_JOURNAL_FILES = 8;

  @Option(names = "--id", paramLabel = "N", description = "id of the witness in a static cluster")
  private @Nullable Integer id;

  @Option(
      names = "--members",
      paramLabel = "ID=HOST:PORT",
      split = ",",
      description = "founding members of a static cluster, including the witness")
  private @Nullable List<String> members;

  @Option(
      names = "--follow",
      paramLabel = "ID=HOST:PORT",
      split = ",",
      description =
          "instead of --members, for a witness that joins an existing static cluster: nodes to"
              + " learn from")
  private @Nullable List<String> followed;

  @Option(
      names = "--join",
      paramLabel = "HOST:PORT,...",
      description = "instead of --id, for a managed cluster: the same addresses as on all nodes")
  private @Nullable String join;

  @Option(
      names = "--address",
      paramLabel = "HOST:PORT",
      description = "with --follow or --join: address of the witness, which other nodes connect to")
  private @Nullable String address;

  @Option(names = "--zone", paramLabel = "NAME", description = "with --join: zone of the witness")
  private @Nullable String zone;

  @Option(
      names = "--join-only",
      description = "with --join: found a cluster only by \"skywalker init\", also on loopback")
  private boolean joinsOnly;

  @Option(
      names = "--may-found",
      description =
          "with --join: found a cluster without \"skywalker init\", also beyond loopback; lost"
              + " disks can then cause a second cluster")
  private boolean mayFound;

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description =
          "full name of the cluster, as the admin page shows it; default: that of the data"
              + " directory or of the certificate, or else, on loopback, skywalker")
  private @Nullable String cluster;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      required = true,
      description = "data directory of the witness; empty or new at the first start")
  private Path data = Path.of("");

  @Option(
      names = "--listen",
      paramLabel = "[HOST:]PORT",
      description =
          "address on which the witness listens, if other nodes reach it through another one, as in"
              + " a container or behind NAT")
  private @Nullable String listen;

  @Option(
      names = "--lease-ms",
      paramLabel = "MILLIS",
      description = "lease of a master, as on the other nodes; default ${DEFAULT-VALUE}")
  private int leaseMillis = 2000;

  @Option(
      names = "--max-log-mb",
      paramLabel = "MIB",
      description =
          "size of the log, which holds the values that a full replica lacks; at least 8 journal"
              + " files; default 4096")
  private @Nullable Integer maxLogMebibytes;

  @Option(
      names = "--segment-mb",
      paramLabel = "MIB",
      description =
          "size of a journal file; more than twice the largest value of the service; default"
              + " ${DEFAULT-VALUE}")
  private int segmentMebibytes = 64;

  @Option(
      names = "--max-frame-mb",
      paramLabel = "MIB",
      description =
          "size of the largest message; more than the largest value of the service; default"
              + " ${DEFAULT-VALUE}")
  private int frameMebibytes = 32;

  @Mixin private TlsFlags tls = new TlsFlags();

  @Mixin private PortFlags port = new PortFlags();

  @Option(
      names = "--tls-cluster",
      paramLabel = "NAME",
      description = "name of the cluster in the certificates; default: that of --cluster")
  private @Nullable String tlsCluster;

  @Option(
      names = "--tls-id-digits",
      paramLabel = "N",
      description =
          "for a service whose certificates name only the last N digits of a node id; default: all"
              + " digits")
  private @Nullable Integer tlsIdDigits;

  @Mixin private AdminFlags admin = new AdminFlags();

  @Mixin private ServerLifetime lifetime = new ServerLifetime();

  @Override
  public Integer call() throws IOException, InterruptedException {
    NodeOptions options = options();
    Supplier<Optional<AdminOptions>> page = admin.options(ownAddress().host(), tls.options());
    Node node = PaxosNode.start(options);
    return lifetime.run(
        node,
        node.self().nodeId(),
        "is a witness of the cluster \"" + node.clusterName() + "\" at " + ownAddress(),
        page.get().orElse(null),
        node,
        UnaryOperator.identity());
  }

  /** Prints the command that starts a witness in a directory which a restore has written. */
  static void printStart(String cluster, String place, Path directory, PrintWriter out) {
    out.printf(
        "The witness is ready. To start it, run%n  skywalker witness --cluster %s %s --data %s%n",
        quote(cluster), place, quote(directory.toString()));
    out.flush();
  }

  private static String quote(String word) {
    return word.matches("[\\w./:-]+") ? word : "'" + word.replace("'", "'\\''") + "'";
  }

  /** Checks the command line, and returns the options of the node. */
  NodeOptions options() throws IOException {
    NodeOptions.Builder node = port.applyTo(NodeOptions.builder()).witness(true);
    if (join == null) {
      placeInStaticCluster(node);
    } else {
      node.managed(managedOptions(join));
    }
    if (listen != null) {
      node.listen(ListenAddress.parse(listen, ownAddress().port()));
    }
    setLimits(node);
    TlsOptions files = tls.options();
    require(
        files != null || tlsIdDigits == null,
        "--tls-id-digits needs --tls, or --tls-cert, --tls-key and --tls-ca");
    if (files != null) {
      node.tls(tlsIdDigits == null ? files : withIdDigits(files, tlsIdDigits));
    }
    if (tlsCluster != null) {
      require(files != null, "--tls-cluster needs --tls, or --tls-cert, --tls-key and --tls-ca");
      node.tlsClusterName(tlsCluster);
    }
    Path directory = DataPaths.resolve(data, DataPaths.NODE_FILE);
    (cluster == null ? DataPaths.clusterName(directory) : Optional.of(cluster))
        .ifPresent(node::clusterName);
    return node.dataDirectory(directory).build();
  }

  private static TlsOptions withIdDigits(TlsOptions files, int digits) {
    int modulus = (int) Math.pow(10, between("--tls-id-digits", digits, 1, 9));
    return files.withCertifiedId(nodeId -> nodeId % modulus);
  }

  private void placeInStaticCluster(NodeOptions.Builder node) {
    require(
        zone == null && !joinsOnly && !mayFound, "--may-found, --zone and --join-only need --join");
    require(id != null, "Give --id for a static cluster, or --join for a managed one");
    require(
        members == null ? followed != null && address != null : followed == null && address == null,
        "Give either --members, for a founding member, or both --follow and --address, for a"
            + " witness that joins later");
    Member self = staticSelf();
    List<Member> others = namedNodes().stream().filter(each -> !each.equals(self)).toList();
    require(
        others.stream().noneMatch(each -> each.nodeId() == self.nodeId()),
        "--follow has another node with the id " + id + ". Give the witness a new --id");
    require(!others.isEmpty(), "A witness needs other nodes. Name them in --members or --follow");
    node.self(self).seeds(others);
  }

  private ManagedOptions managedOptions(String addresses) {
    require(
        id == null && members == null && followed == null,
        "--join replaces --id, --members and --follow");
    if (address == null || zone == null) {
      throw new IllegalArgumentException("--join needs --address and --zone");
    }
    require(!joinsOnly || !mayFound, "Give either --join-only or --may-found");
    ManagedOptions.Builder managed =
        ManagedOptions.builder().address(address).zone(zone).join(addresses);
    return (joinsOnly || mayFound ? managed.mayFound(mayFound) : managed).build();
  }

  private void setLimits(NodeOptions.Builder node) {
    node.lease(Duration.ofMillis(between("--lease-ms", leaseMillis, 100, 60_000)))
        .segmentBytes(between("--segment-mb", segmentMebibytes, 4, 1024) << 20)
        .maxFrameBytes(between("--max-frame-mb", frameMebibytes, 2, 256) << 20);
    if (maxLogMebibytes != null) {
      int least = LEAST_JOURNAL_FILES * segmentMebibytes;
      require(
          maxLogMebibytes >= least,
          "--max-log-mb must be at least %d, which is %d times --segment-mb; got %d"
              .formatted(least, LEAST_JOURNAL_FILES, maxLogMebibytes));
      node.maxLogBytes((long) maxLogMebibytes << 20);
    }
  }

  /** The nodes in {@code --members} or {@code --follow}. Refuses a repeated id. */
  private SortedSet<Member> namedNodes() {
    List<String> texts = members != null ? members : requireNonNullElse(followed, List.of());
    return Membership.founding(texts.stream().map(Member::parse).toList()).members();
  }

  private Member staticSelf() {
    if (address != null) {
      return Member.parse(id + "=" + Address.parse(address));
    }
    return namedNodes().stream()
        .filter(each -> Integer.valueOf(each.nodeId()).equals(id))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "--members has no node "
                    + id
                    + ". A witness that joins later needs --follow and --address instead"));
  }

  private Address ownAddress() {
    return address != null ? Address.parse(address) : Address.of(staticSelf());
  }

  private static int between(String option, int value, int least, int most) {
    require(
        value >= least && value <= most,
        option + " must be between " + least + " and " + most + "; got " + value);
    return value;
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
