package io.github.skywalker.examples.saber.ensemble;

import com.google.common.base.Stopwatch;
import io.github.skywalker.api.NodeOptions;
import io.github.skywalker.examples.saber.config.Settings;
import io.github.skywalker.paxos.Visits;
import java.io.IOException;
import java.net.BindException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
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

  private final Settings settings;
  private final Search search;
  private final Visits visits;
  private final Stopwatch age;
  private Duration nextReport = FIRST_REPORT;

  /**
   * Opens the port for peers.
   *
   * @param joins whether the server was started with {@code --join}
   * @param options the address, cluster name and TLS files of the node
   */
  public Lobby(Settings settings, boolean joins, NodeOptions options) throws IOException {
    this.settings = settings;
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
      Optional<Search.Decision> decision =
          search.decide(Answer.collect(visits, search.addresses()), isLate);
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
