package io.github.skywalker.paxos.tool;

import static io.github.skywalker.paxos.tool.CertificateDirectory.CLIENTS;
import static io.github.skywalker.paxos.tool.CertificateDirectory.NODES;
import static io.github.skywalker.paxos.tool.CertificateDirectory.TENANTS;

import io.github.skywalker.api.Address;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.api.TlsOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.util.IPAddress;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code skywalker certificates}. */
@Command(
    name = "certificates",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Creates the certificates of nodes and clients: one folder for each, which the option --tls"
          + " takes.",
      "The first run also creates an authority and the tokens of the admin port. Later runs keep"
          + " them, and add or renew the named folders."
    },
    footer = {
      "Examples:",
      "  ${ROOT-COMMAND-NAME} certificates --dir tls --cluster shop --node db1,db2,db3 --client"
          + " app",
      "  ${ROOT-COMMAND-NAME} certificates --dir tls --node db4",
      "  ${ROOT-COMMAND-NAME} certificates --dir tls --revoke clients/app --client app"
    })
public final class CertificatesCommand implements Callable<Integer> {

  private static final Pattern STATIC_NODE = Pattern.compile("([1-9]\\d{0,9})=(.+)");
  private static final Pattern HOST_NAME = Pattern.compile("(\\*\\.)?\\w[\\w.-]{0,252}");
  private static final Pattern FOLDER =
      Pattern.compile("(" + String.join("|", NODES, CLIENTS, TENANTS) + ")/[^./\\\\][^/\\\\]*/?");

  /** The names under which a tunnel reaches an admin port. */
  private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1");

  /**
   * A folder to write.
   *
   * @param uri returns the URI for the name of the cluster
   * @param hosts empty for a client
   */
  private record Owner(String folder, UnaryOperator<String> uri, Set<String> hosts) {}

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      required = true,
      description = "directory of the authority and of all folders; new or empty at the first run")
  private Path directory = Path.of("");

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description = "name of the cluster; only the first run needs it")
  private @Nullable String cluster;

  @Option(
      names = "--node",
      paramLabel = "[ID=]HOST",
      split = ",",
      description =
          "writes nodes/HOST for a node of a managed cluster, or nodes/ID for one with static"
              + " groups")
  private List<String> nodes = List.of();

  @Option(
      names = "--host",
      paramLabel = "NAME",
      split = ",",
      description =
          "further names or IP addresses of these nodes, for HTTPS on the admin port; a name may"
              + " begin with *.")
  private List<String> hosts = List.of();

  @Option(
      names = "--client",
      paramLabel = "NAME",
      split = ",",
      description = "writes clients/NAME for a client that has no name in a policy")
  private List<String> clients = List.of();

  @Option(
      names = "--tenant",
      paramLabel = "NAME",
      split = ",",
      description =
          "writes tenants/NAME for a client that has this name in the policy of the nodes")
  private List<String> tenants = List.of();

  @Option(
      names = "--revoke",
      paramLabel = "FOLDER",
      split = ",",
      description =
          "revokes all certificates that earlier runs wrote to a folder, such as nodes/db1")
  private List<String> revoked = List.of();

  @Option(
      names = "--days",
      paramLabel = "N",
      description = "time for which the new certificates are valid; default ${DEFAULT-VALUE}")
  private int days = 365;

  /** Creates the command, which a service can add to its own. */
  public CertificatesCommand() {}

  @Override
  public Integer call() throws IOException {
    List<Owner> owners = owners();
    require(!owners.isEmpty() || !revoked.isEmpty(), "Give --node, --client, --tenant or --revoke");
    require(hosts.isEmpty() || !nodes.isEmpty(), "--host needs --node");
    require(
        days >= 1 && days <= Authority.VALID_DAYS,
        "--days must be between 1 and " + Authority.VALID_DAYS + "; got " + days);
    PrintWriter out = spec.commandLine().getOut();
    try {
      if (!CertificateDirectory.hasAuthority(directory)) {
        createAuthority(out);
      }
      write(CertificateDirectory.open(directory, cluster), owners, out);
    } catch (GeneralSecurityException failed) {
      throw new IOException(
          "The certificates in " + directory + " cannot be made: " + failed, failed);
    }
    out.flush();
    return 0;
  }

  private void createAuthority(PrintWriter out) throws IOException, GeneralSecurityException {
    require(revoked.isEmpty(), directory + " has no authority, which --revoke needs");
    if (cluster == null) {
      throw new IllegalArgumentException(
          directory
              + " has no authority. To create one, give --cluster. A cluster that was founded"
              + " without a name has the name \""
              + NodeOptions.DEFAULT_CLUSTER_NAME
              + '"');
    }
    var _ = NodeOptions.builder().clusterName(cluster); // Checks the name.
    CertificateDirectory.create(directory, cluster);
    out.printf(
        "Created the authority of the cluster \"%s\". Keep %s secret, and copy to each computer"
            + " only its own folder.%n",
        cluster, directory);
  }

  private void write(CertificateDirectory files, List<Owner> owners, PrintWriter out)
      throws IOException, GeneralSecurityException {
    for (String folder : revoked) {
      require(
          FOLDER.matcher(folder).matches() && files.hasIssued(folder),
          "--revoke needs a folder that this command has written to %s, such as nodes/db1; got \"%s\""
              .formatted(directory, folder));
    }
    for (String folder : revoked) {
      files.revoke(folder);
    }
    for (Owner owner : owners) {
      X509Certificate issued =
          files.issue(owner.folder, owner.uri.apply(files.cluster()), owner.hosts, days);
      out.printf(
          "%s is valid until %s.%n",
          directory.resolve(owner.folder), issued.getNotAfter().toInstant());
    }
    files.writeCommonFiles();
    if (!revoked.isEmpty()) {
      out.printf(
          "To end the use of the revoked certificates, copy the new folders first, and then %s to"
              + " all nodes and clients.%n",
          TlsOptions.inFolder(directory).authority());
    }
    if (revoked.stream().anyMatch(CertificateDirectory::hasTokens)) {
      out.printf(
          "The revoked folder had the tokens of the admin ports, so they are new. Copy the folders"
              + " of all other nodes again, and give %s to Prometheus.%n",
          directory.resolve("read-token"));
    }
  }

  private List<Owner> owners() {
    List<Owner> all = new ArrayList<>();
    nodes.forEach(text -> all.add(node(text)));
    for (String name : clients) {
      all.add(new Owner(folder(CLIENTS, name), TlsOptions::clientUri, Set.of()));
    }
    for (String name : tenants) {
      all.add(new Owner(folder(TENANTS, name), of -> TlsOptions.clientUri(of, name), Set.of()));
    }
    return all;
  }

  private Owner node(String text) {
    Matcher withId = STATIC_NODE.matcher(text);
    String place = withId.matches() ? withId.group(2) : text;
    // A port is ignored, so that the addresses of the nodes can be given as they are.
    String host = place.matches("(\\[.*]|[^:]*):\\d+") ? Address.parse(place).host() : place;
    Set<String> names = new LinkedHashSet<>(List.of(host));
    names.addAll(hosts);
    names.addAll(LOOPBACK);
    for (String name : names) {
      require(
          IPAddress.isValid(name) || HOST_NAME.matcher(name).matches(),
          "--node and --host need host names in ASCII, or IP addresses; got \"" + name + '"');
    }
    if (!withId.matches()) {
      return new Owner(folder(NODES, host), TlsOptions::nodeUri, names);
    }
    int id = Integer.parseInt(withId.group(1));
    return new Owner(NODES + "/" + id, of -> TlsOptions.nodeUri(of, id), names);
  }

  /** Returns the folder for a name, which is encoded as in a URI. */
  private static String folder(String kind, String name) {
    require(
        !name.isBlank() && !name.startsWith("."),
        "A name must not be empty or begin with a dot; got \"" + name + '"');
    String uri = TlsOptions.clientUri(kind, name);
    return kind + uri.substring(uri.lastIndexOf('/'));
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
