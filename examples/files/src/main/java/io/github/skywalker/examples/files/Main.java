package io.github.skywalker.examples.files;

import static io.github.skywalker.examples.files.Request.MAX_FILE_BYTES;
import static io.github.skywalker.examples.files.Request.PAGE;
import static io.github.skywalker.examples.files.Request.SERVICE;

import io.github.skywalker.api.records.Query;
import io.github.skywalker.api.records.ServiceShards;
import io.github.skywalker.api.typed.RefusedException;
import io.github.skywalker.client.Client;
import io.github.skywalker.examples.files.Request.Delete;
import io.github.skywalker.examples.files.Request.DeleteTenant;
import io.github.skywalker.examples.files.Request.Entry;
import io.github.skywalker.examples.files.Request.File;
import io.github.skywalker.examples.files.Request.Find;
import io.github.skywalker.examples.files.Request.GetTenant;
import io.github.skywalker.examples.files.Request.ListFolder;
import io.github.skywalker.examples.files.Request.ListOwned;
import io.github.skywalker.examples.files.Request.ListTrash;
import io.github.skywalker.examples.files.Request.MakeFolder;
import io.github.skywalker.examples.files.Request.Move;
import io.github.skywalker.examples.files.Request.Put;
import io.github.skywalker.examples.files.Request.Read;
import io.github.skywalker.examples.files.Request.Restore;
import io.github.skywalker.examples.files.Request.SetTenant;
import io.github.skywalker.examples.files.Request.Tenant;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command line of the server and the client. */
@Command(name = "files", subcommands = CommandLine.HelpCommand.class)
public final class Main {
  @Option(
      names = "--nodes",
      split = ",",
      defaultValue = "${env:NODES:-127.0.0.1:7601,127.0.0.1:7602,127.0.0.1:7603}",
      description = "The addresses of the nodes. Default: ${DEFAULT-VALUE}")
  String[] nodes = {};

  private @Nullable Client client;

  public static void main(String[] args) {
    Main main = new Main();
    CommandLine line =
        new CommandLine(main).setExpandAtFiles(false).registerConverter(Place.class, Place::of);
    line.setExecutionExceptionHandler((failure, _, _) -> {
      Throwable cause =
          failure instanceof CompletionException && failure.getCause() != null
              ? failure.getCause()
              : failure;
      System.err.println(
          cause instanceof RefusedException ? "Refused: " + cause.getMessage() : cause);
      return 1;
    });
    int status = line.execute(args);
    Optional.ofNullable(main.client).ifPresent(Client::close);
    System.exit(status);
  }

  private ServiceShards files() {
    try {
      client = client == null ? Client.connect(nodes) : client;
    } catch (IOException unreachable) {
      throw new UncheckedIOException(unreachable.getMessage(), unreachable);
    }
    return SERVICE.on(client.shards("files"));
  }

  @Command(description = "Runs a node in the present folder.")
  void serve(@Parameters(paramLabel = "PORT") int port) throws Exception {
    Server.run(port, nodes);
  }

  @Command(description = "Creates the shards.")
  void init(@Parameters(paramLabel = "SHARDS") int count) {
    files().shards().create("files", count, Math.min(3, nodes.length)).join();
  }

  @Command(description = "Creates a tenant, or changes its limits.")
  void tenant(
      @Parameters(paramLabel = "TENANT") String tenant,
      @Parameters(paramLabel = "QUOTA_BYTES") long quota,
      @Option(names = "--trash-seconds", defaultValue = "86400") long trashSeconds) {
    files().call(new SetTenant(tenant, quota, Duration.ofSeconds(trashSeconds))).join();
  }

  @Command(name = "delete-tenant", description = "Deletes a tenant with all its files.")
  void deleteTenant(@Parameters(paramLabel = "TENANT") String tenant) {
    files().call(new DeleteTenant(tenant)).join();
  }

  @Command(description = "Shows the used bytes of a tenant.")
  void usage(@Parameters(paramLabel = "TENANT") String name) {
    Tenant tenant = files().query(new GetTenant(name)).join();
    System.out.println(tenant.used() + " of " + tenant.quota() + " bytes");
  }

  /** A tenant and a path, as in {@code acme:/docs/plan.txt}. */
  record Place(String tenant, String path) {
    static Place of(String text) {
      int colon = text.indexOf(":/");
      if (colon < 0) {
        throw new IllegalArgumentException("Expected TENANT:/PATH; got " + text);
      }
      return new Place(text.substring(0, colon), text.substring(colon + 1));
    }
  }

  @Command(description = "Creates a folder.")
  void mkdir(@Parameters(paramLabel = "TENANT:/PATH") Place folder) {
    files().call(new MakeFolder(folder.tenant, folder.path)).join();
  }

  @Command(description = "Stores the standard input in a file.")
  void put(
      @Parameters(paramLabel = "TENANT:/PATH") Place file,
      @Parameters(paramLabel = "OWNER") String owner)
      throws IOException {
    files()
        .call(new Put(file.tenant, file.path, owner, System.in.readNBytes(MAX_FILE_BYTES + 1)))
        .join();
  }

  @Command(description = "Prints a file.")
  void cat(@Parameters(paramLabel = "TENANT:/PATH") Place file) {
    System.out.writeBytes(files().query(new Read(file.tenant, file.path)).join());
    System.out.flush();
  }

  @Command(description = "Deletes an empty folder, or puts a file into the trash.")
  void rm(@Parameters(paramLabel = "TENANT:/PATH") Place item) {
    files().call(new Delete(item.tenant, item.path)).join();
  }

  @Command(description = "Takes a file out of the trash.")
  void restore(
      @Parameters(paramLabel = "TENANT") String tenant, @Parameters(paramLabel = "ID") long id) {
    files().call(new Restore(tenant, id)).join();
  }

  @Command(description = "Moves a file, also to another tenant, and waits for the result.")
  void mv(@Parameters(paramLabel = "FROM") Place from, @Parameters(paramLabel = "TO") Place to)
      throws InterruptedException {
    files().call(new Move(from.tenant, from.path, to.tenant, to.path)).join();
    while (files().query(new Find(from.tenant, from.path)).join().orElse(null)
        instanceof File file) {
      if (!file.isMoving()) {
        file.failedMove()
            .ifPresent(problem -> {
              throw RefusedException.of(problem);
            });
        return;
      }
      Thread.sleep(20);
    }
  }

  @Command(description = "Lists a folder.")
  void ls(@Parameters(paramLabel = "TENANT:/PATH") Place folder) {
    print(last ->
        new ListFolder(
            folder.tenant,
            folder.path,
            last.map(entry -> Name.of("", entry.path()).last()).orElse("")));
  }

  @Command(description = "Lists the files of an owner.")
  void owned(
      @Parameters(paramLabel = "TENANT") String tenant,
      @Parameters(paramLabel = "OWNER") String owner) {
    print(last -> new ListOwned(tenant, owner, last.map(Entry::path).orElse("")));
  }

  @Command(description = "Lists the trash.")
  void trash(@Parameters(paramLabel = "TENANT") String tenant) {
    print(last -> new ListTrash(tenant, last.map(entry -> ((File) entry.item()).id()).orElse(0L)));
  }

  private void print(Function<Optional<Entry>, Query<List<Entry>>> pageAfter) {
    List<Entry> page = List.of();
    do {
      page = files().query(pageAfter.apply(page.reversed().stream().findFirst())).join();
      for (Entry entry : page) {
        System.out.println(
            entry.item() instanceof File file
                ? entry.path()
                    + "  id "
                    + file.id()
                    + ", "
                    + file.size()
                    + " bytes, "
                    + file.owner()
                : entry.path() + "/");
      }
    } while (page.size() == PAGE);
  }

  @Command(
      description = "Writes, deletes and moves the files of new tenants, and checks their sums.")
  int load(
      @Option(names = "--seconds", defaultValue = "30") int seconds,
      @Option(names = "--clients", defaultValue = "16") int clients)
      throws Exception {
    try (Load load = new Load(files(), clients)) {
      for (int second = 1; second <= seconds; second++) {
        long before = load.calls();
        Thread.sleep(1_000);
        System.out.printf("%4d s  %6d calls%n", second, load.calls() - before);
      }
      Load.Report report = load.finish();
      System.out.println(report);
      return report.isRight() ? 0 : 1;
    }
  }
}
