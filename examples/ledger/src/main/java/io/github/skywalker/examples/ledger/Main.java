package io.github.skywalker.examples.ledger;

import static io.github.skywalker.examples.ledger.TextFormat.CODECS;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.Feed;
import io.github.skywalker.api.FeedEvent;
import io.github.skywalker.api.GroupFeed;
import io.github.skywalker.api.ProposeOptions;
import io.github.skywalker.api.ProposeResult;
import io.github.skywalker.api.ReadConsistency;
import io.github.skywalker.api.Status;
import io.github.skywalker.api.TlsOptions;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.client.Client;
import io.github.skywalker.client.RemoteGroup;
import io.github.skywalker.examples.service.cli.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command line, with the commands of clients. */
@Command(
    name = "ledger",
    synopsisSubcommandLabel = "COMMAND",
    mixinStandardHelpOptions = true,
    subcommands = {ClusterCommand.class, ServerCommand.class},
    description = "A ledger with one replicated group for each tenant.")
final class Main {
  private static final int REFUSED = 1;
  private static final int UNKNOWN = 3;

  /** A change is repeated for this long, until its outcome is known. */
  private static final Duration DEADLINE = Duration.ofSeconds(20);

  @Spec private CommandSpec spec = CommandSpec.create();

  private Main() {}

  public static void main(String[] arguments) {
    Program.runAndExit(program(), arguments);
  }

  static CommandLine program() {
    return Program.commandLine(new Main());
  }

  /** A tenant, and the cluster that holds its group. */
  static final class Tenant {
    @Parameters(index = "0", paramLabel = "TENANT")
    String name = "";

    @Option(
        names = "--nodes",
        paramLabel = "HOST:PORT,...",
        defaultValue = "${env:LEDGER_NODES:-127.0.0.1:7501,127.0.0.1:7502,127.0.0.1:7503}",
        description = "some nodes; default: $LEDGER_NODES, or the nodes of \"ledger cluster\"")
    String nodes = "";

    @Option(
        names = "--tls",
        paramLabel = "FOLDER",
        defaultValue = "${env:LEDGER_TLS}",
        description = "folder of a client from \"skywalker certificates\"; default: $LEDGER_TLS")
    Optional<Path> tls = Optional.empty();

    @Option(
        names = "--cluster",
        paramLabel = "NAME",
        defaultValue = "${env:LEDGER_CLUSTER}",
        description = "name of a cluster without TLS; default: $LEDGER_CLUSTER, or skywalker")
    Optional<String> cluster = Optional.empty();

    Client connect() throws IOException {
      Client.Builder client = Client.builder(nodes);
      tls.map(TlsOptions::inFolder).ifPresent(client::tls);
      cluster.ifPresent(client::clusterName);
      return client.connect();
    }
  }

  @Command(
      mixinStandardHelpOptions = true,
      description = "Opens an account.",
      footer = {"Example:", "  ledger open acme alice"})
  int open(@Mixin Tenant tenant, @Parameters(index = "1", paramLabel = "ACCOUNT") String account)
      throws IOException {
    return call(tenant, new Change.Open(account));
  }

  @Command(mixinStandardHelpOptions = true, description = "Adds an amount to an account.")
  int deposit(
      @Mixin Tenant tenant,
      @Parameters(index = "1", paramLabel = "ACCOUNT") String account,
      @Parameters(index = "2", paramLabel = "AMOUNT") long amount)
      throws IOException {
    return call(tenant, new Change.Deposit(account, amount));
  }

  @Command(
      mixinStandardHelpOptions = true,
      description = "Moves an amount between two accounts. TO may be TENANT/ACCOUNT.",
      footer = {"Example:", "  ledger transfer acme alice bob 30"})
  int transfer(
      @Mixin Tenant tenant,
      @Parameters(index = "1", paramLabel = "FROM") String from,
      @Parameters(index = "2", paramLabel = "TO") String to,
      @Parameters(index = "3", paramLabel = "AMOUNT") long amount)
      throws IOException {
    return call(tenant, new Change.Transfer(from, to, amount));
  }

  @Command(
      mixinStandardHelpOptions = true,
      description = "Shares an amount equally among all other accounts.",
      footer = {"Example:", "  ledger split acme alice 30"})
  int split(
      @Mixin Tenant tenant,
      @Parameters(index = "1", paramLabel = "FROM") String from,
      @Parameters(index = "2", paramLabel = "AMOUNT") long amount)
      throws IOException {
    return call(tenant, new Change.Split(from, amount));
  }

  @Command(mixinStandardHelpOptions = true, description = "Prints one balance, or all of a tenant.")
  int balance(
      @Mixin Tenant tenant,
      @Parameters(index = "1", paramLabel = "ACCOUNT", defaultValue = "") String account)
      throws IOException {
    return read(tenant, "No balance: ", client -> printNow(client.group(tenant.name), account));
  }

  @Command(mixinStandardHelpOptions = true, description = "Prints balances, and then each change.")
  int watch(
      @Mixin Tenant tenant,
      @Parameters(index = "1", paramLabel = "ACCOUNT", defaultValue = "") String account)
      throws IOException {
    return read(
        tenant, "Cannot watch: ", client -> follow(client.feeds().group(tenant.name), account));
  }

  private int read(Tenant tenant, String failure, Consumer<Client> reader) throws IOException {
    try (Client client = tenant.connect()) {
      reader.accept(client);
      return 0;
    } catch (RefusedException refusal) {
      return fail(REFUSED, TextFormat.REFUSED + refusal.getMessage());
    } catch (CompletionException failed) {
      return fail(REFUSED, failure + Objects.requireNonNull(failed.getCause()).getMessage());
    }
  }

  private void follow(GroupFeed feed, String account) {
    Question question = account.isEmpty() ? new Question.All() : new Question.One(account);
    GroupFeed.Answer now = feed.query(CODECS.query(question), ReadConsistency.LINEARIZABLE).join();
    print(CODECS.result(now.value()));
    Feed changes = feed.after(now.position()).withPrefix(account.getBytes(UTF_8));
    changes.listen(event -> printEvent(event, account)).ended().join();
  }

  private void printEvent(FeedEvent event, String account) throws IOException {
    if (account.isEmpty() || account.equals(new String(event.key(), UTF_8))) {
      spec.commandLine().getOut().println(new String(event.value(), UTF_8));
    }
    if (System.out.checkError()) {
      throw new IOException("the output is closed");
    }
  }

  private void printNow(RemoteGroup group, String account) {
    if (!account.isEmpty()) {
      print(ask(group, new Question.One(account)));
      return;
    }
    try {
      print(ask(group, new Question.All()));
    } catch (RefusedException tooMany) {
      spec.commandLine()
          .getErr()
          .println("The tenant is large, so its balances are read in pages, at different moments.");
      List<Balance> page = ask(group, new Question.Page(""));
      while (!page.isEmpty()) {
        print(page);
        page = ask(group, new Question.Page(page.get(page.size() - 1).account()));
      }
    }
  }

  private static List<Balance> ask(RemoteGroup group, Question question) {
    return CODECS.result(group.query(CODECS.query(question)).join());
  }

  private int call(Tenant tenant, Change change) throws IOException {
    ProposeOptions how =
        ProposeOptions.DEFAULT.withRequiredVersion(Ledger.versionOf(change)).withTimeout(DEADLINE);
    try (Client client = tenant.connect()) {
      ProposeResult result = client.group(tenant.name).call(CODECS.command(change), how).join();
      if (result.output() instanceof byte[] output) {
        print(CODECS.result(output));
        return 0;
      }
      return result.fate() == Status.Fate.NEVER
          ? fail(REFUSED, "Not executed: " + result.detail())
          : fail(
              UNKNOWN,
              "The result is unknown; check the balances before you repeat the command: "
                  + result.detail());
    } catch (RefusedException refusal) {
      return fail(REFUSED, TextFormat.REFUSED + refusal.getMessage());
    }
  }

  private void print(List<Balance> balances) {
    balances.stream().map(TextFormat::line).forEach(spec.commandLine().getOut()::println);
  }

  private int fail(int exitCode, String message) {
    spec.commandLine().getErr().println(message);
    return exitCode;
  }
}
