package io.github.skywalker.examples.saber.ensemble;

import com.google.common.base.Stopwatch;
import io.github.skywalker.api.Address;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.examples.saber.config.Settings;
import io.github.skywalker.examples.service.files.FoundingRequest;
import io.github.skywalker.paxos.DataPaths;
import io.github.skywalker.paxos.Visits;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link Search} of an empty server on its port for peers. Thread: that of the caller. */
public final class Lobby implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(Lobby.class);

  /** Members call the address of a missing member every 200 ms. */
  private static final Duration LISTENING = Duration.ofMillis(600);

  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final Duration LONG_PAUSE = Duration.ofMillis(500);
  private static final Duration FIRST_REPORT = Duration.ofSeconds(3);
  static final Duration REPORT_PERIOD = Duration.ofSeconds(30);

  /** The time for which a request to found is valid. */
  private static final Duration REQUEST_LIFE = Duration.ofSeconds(10);

  private final Settings settings;
  private final boolean foundsByItself;
  private final FoundingRequest requests;
  private final Search search;
  private final Visits visits;
  private final Stopwatch age;
  private Duration nextReport = FIRST_REPORT;

  /** The age until which the last request is valid. */
  private Duration requestedUntil = Duration.ZERO;

  /**
   * Opens the port for peers.
   *
   * @param joins whether the server was started with {@code --join}
   * @param options the address, cluster name and TLS files of the node
   */
  public Lobby(Settings settings, boolean joins, NodeOptions options) throws IOException {
    this.settings = settings;
    this.foundsByItself = options.mayFound();
    this.requests = FoundingRequest.listen(settings.data());
    Search begun =
        new Search(
            settings.self().member(),
            settings.members(),
            settings::isWitness,
            joins,
            settings.guessesOwnHost(),
            new SecureRandom());
    this.search = begun;
    try {
      this.visits = Visits.beforeStart(options, () -> begun.card().encode(), begun::called);
    } catch (IOException failure) {
      throw withAdvice(failure, settings);
    }
    this.age = Stopwatch.createStarted();
  }

  /** With the {@code myid} of another server, this one tries to open the port of that server. */
  private static IOException withAdvice(IOException failure, Settings settings) {
    if (settings.isStandalone() || !(failure instanceof BindException)) {
      return failure;
    }
    return new IOException(
        failure.getMessage()
            + ". This server has myid "
            + settings.self().id()
            + ": check that no other server has it, and that its line names this machine",
        failure);
  }

  /** Returns the identity of the server; empty if it is not decided within a few seconds. */
  public Optional<Identity> tryToEnter() throws IOException, InterruptedException {
    Duration end = age.elapsed().plus(LISTENING.multipliedBy(2));
    while (age.elapsed().compareTo(end) < 0) {
      boolean isLate = age.elapsed().compareTo(LISTENING) >= 0;
      Map<Address, Answer> round = Answer.collect(visits, search.addresses());
      if (requests.take()) {
        requestedUntil = age.elapsed().plus(REQUEST_LIFE);
        nextReport = age.elapsed().plus(FIRST_REPORT);
      }
      Optional<Search.Decision> decision = search.decide(round, isLate, whyNotFounding());
      if (decision.isPresent()) {
        return Optional.of(enter(decision.get()));
      }
      if (age.elapsed().compareTo(nextReport) >= 0) {
        nextReport = age.elapsed().plus(REPORT_PERIOD);
        LOG.warn("{}", reason());
      }
      Thread.sleep((age.elapsed().compareTo(REPORT_PERIOD) < 0 ? PAUSE : LONG_PAUSE).toMillis());
    }
    return Optional.empty();
  }

  private @Nullable String whyNotFounding() {
    return foundsByItself || age.elapsed().compareTo(requestedUntil) < 0
        ? null
        : "If the ensemble is new, run \"saber init --data "
            + settings.data().toAbsolutePath().getParent()
            + "\" once on this computer, while all servers run. If it has existed before, do not:"
            + " check the data directory, and start the servers that have data.";
  }

  /**
   * Asks the server that waits in a directory to found an ensemble, and waits until it has one.
   *
   * @return false if the server had an ensemble before
   * @throws IOException if no server waits there, or it cannot found; the request has no later
   *     effect
   */
  public static boolean requestFounding(Path data) throws IOException, InterruptedException {
    Path nodeFile = data.resolve(DataPaths.NODE_FILE);
    if (Files.exists(nodeFile)) {
      return false;
    }
    FoundingRequest.send(data);
    Stopwatch waited = Stopwatch.createStarted();
    while (!Files.exists(nodeFile)) {
      if (waited.elapsed().compareTo(REQUEST_LIFE.plusSeconds(2)) > 0) {
        throw new IOException(
            "No ensemble was founded. That needs all servers of the file, running and empty. The"
                + " log of this server names the obstacle. Remove it, and repeat this command.");
      }
      Thread.sleep(PAUSE.toMillis());
    }
    return true;
  }

  private Identity enter(Search.Decision decision) throws IOException {
    if (decision.founders().isEmpty()) {
      LOG.info(
          "Server {} has an empty data directory, and joins its ensemble as node {}",
          settings.self().id(),
          decision.self().nodeId());
    } else {
      LOG.info("The servers {} found a new ensemble", Servers.idsOf(decision.founders()));
    }
    return Identity.create(settings, decision);
  }

  private String reason() {
    return "This server waits with an empty data directory: " + search.waitsFor();
  }

  /** Returns why a rolling restart must not continue; empty if it may. Thread: any. */
  public Optional<String> obstacle() {
    return search.mayBeMissed() ? Optional.of(reason()) : Optional.empty();
  }

  @Override
  public void close() {
    visits.close();
  }
}
