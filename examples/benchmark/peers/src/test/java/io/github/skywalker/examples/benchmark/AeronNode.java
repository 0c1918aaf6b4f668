package io.github.skywalker.examples.benchmark;

import io.aeron.Aeron;
import io.aeron.AeronCounters;
import io.aeron.archive.Archive;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.ElectionState;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.aeron.exceptions.AeronException;
import io.github.skywalker.examples.benchmark.load.Generator;
import io.github.skywalker.examples.benchmark.load.Load;
import io.github.skywalker.examples.benchmark.load.LoadTotals;
import io.github.skywalker.examples.benchmark.load.Sample;
import io.github.skywalker.examples.benchmark.system.Digest;
import io.github.skywalker.examples.benchmark.system.Endpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.IdleStrategy;

/**
 * One node of Aeron Cluster, with three threads. The node thread runs the media driver, the
 * consensus module and the client. The archive and the service have a thread each.
 */
final class AeronNode implements Endpoint {

  private enum Phase {
    STARTING,
    RUNNING,
    CLOSING,
    CLOSED
  }

  private static final Path SHARED_MEMORY = Path.of("/dev/shm");

  private final AeronSettings settings;
  private final AeronService service = new AeronService();
  private final AeronClient client = new AeronClient();
  private final Thread remover = new Thread(this::removeSharedMemory);
  private final CompletableFuture<Void> consensusEnded = new CompletableFuture<>();
  private volatile Phase phase = Phase.STARTING;
  private volatile Throwable failure;
  private MediaDriver driver;
  private CompletableFuture<Void> threadEnded;
  private Archive archive;
  private ClusteredServiceContainer container;
  private Generator generator;

  private AeronNode(int member, List<String> members, IdleStrategy idle, Path directory)
      throws IOException {
    Path own = newSharedMemory(directory);
    this.settings = new AeronSettings(member, members, idle, own, directory, this::failed);
  }

  /** Returns the directory for a media driver. The caller deletes its parent. */
  static Path newSharedMemory(Path directory) throws IOException {
    Files.createDirectories(directory);
    Path memory = Files.isDirectory(SHARED_MEMORY) ? SHARED_MEMORY : directory;
    return Files.createTempDirectory(memory, "benchmark-aeron-").resolve("driver");
  }

  static AeronNode start(int member, List<String> members, IdleStrategy idle, Path directory)
      throws IOException {
    AeronNode node = new AeronNode(member, members, idle, directory);
    try {
      node.launch();
      return node;
    } catch (IOException | RuntimeException failed) {
      node.close();
      throw new IOException("Aeron Cluster did not start: " + failed, failed);
    }
  }

  private void launch() throws IOException {
    Runtime.getRuntime().addShutdownHook(remover);
    driver = MediaDriver.launch(settings.driver());
    threadEnded = CompletableFuture.runAsync(this::run, task -> new Thread(task, "node").start());
    archive = Archive.launch(settings.archive());
    container = ClusteredServiceContainer.launch(settings.container().clusteredService(service));
    phase = Phase.RUNNING;
  }

  /** The archive and the service need the media driver while they start and close. */
  private void run() {
    AgentInvoker media = driver.sharedAgentInvoker();
    while (phase == Phase.STARTING) {
      settings.idle().idle(media.invoke());
    }
    try {
      if (phase == Phase.RUNNING) {
        runConsensus(media);
      }
    } catch (RuntimeException failed) {
      failed(failed);
    } finally {
      consensusEnded.complete(null);
    }
    while (phase != Phase.CLOSED) {
      settings.idle().idle(media.invoke());
    }
  }

  private void runConsensus(AgentInvoker media) {
    try (Aeron aeron = Aeron.connect(settings.connection(media));
        ConsensusModule module =
            ConsensusModule.launch(
                settings
                    .consensus(new Driving(media, settings.idle()))
                    .aeron(aeron)
                    .errorCounter(
                        aeron.addCounter(
                            AeronCounters.CLUSTER_CONSENSUS_MODULE_ERROR_COUNT_TYPE_ID,
                            "errors")))) {
      AgentInvoker consensus = module.conductorAgentInvoker();
      while (phase == Phase.RUNNING) {
        if (!client.hasBegun() && leads(module.context())) {
          client.connect(settings.client().aeron(aeron));
        }
        settings.idle().idle(client.poll() + consensus.invoke() + media.invoke());
      }
      client.close();
    }
  }

  private static boolean leads(ConsensusModule.Context module) {
    return Cluster.Role.get(module.clusterNodeRoleCounter()) == Cluster.Role.LEADER
        && ElectionState.get(module.electionStateCounter()) == ElectionState.CLOSED;
  }

  /** Runs the media driver during a wait on the node thread. */
  private record Driving(AgentInvoker media, IdleStrategy idleStrategy) implements IdleStrategy {
    @Override
    public void idle(int work) {
      idleStrategy.idle(work + media.invoke());
    }

    @Override
    public void idle() {
      idle(0);
    }

    @Override
    public void reset() {}
  }

  /** An error spoils the measurement. Warnings are normal, as when another node is closed first. */
  private void failed(Throwable error) {
    boolean isWarning =
        error instanceof AeronException known && known.category() == AeronException.Category.WARN;
    if (!isWarning && failure == null && phase.compareTo(Phase.CLOSING) < 0) {
      failure = error;
      error.printStackTrace();
    }
  }

  private void checkHealth() throws IOException {
    if (failure != null) {
      throw new IOException("Aeron Cluster has failed: " + failure, failure);
    }
  }

  @Override
  public List<Integer> ledGroups() throws IOException {
    checkHealth();
    return client.isConnected() ? List.of(0) : List.of();
  }

  @Override
  public void handOverToFirst() {
    throw new IllegalStateException("Only the first node can become leader.");
  }

  @Override
  public void begin(Load load) {
    generator = new Generator(client, load);
    generator.begin();
  }

  @Override
  public Sample take() throws IOException {
    checkHealth();
    return generator.take();
  }

  @Override
  public LoadTotals finish() throws IOException {
    checkHealth();
    return generator.finish();
  }

  @Override
  public List<List<Digest>> digests() throws IOException {
    checkHealth();
    return List.of(List.of(service.digest()));
  }

  @Override
  public void close() throws IOException {
    phase = Phase.CLOSING;
    try {
      if (threadEnded != null) {
        consensusEnded.join();
        CloseHelper.closeAll(container, archive, this::endThread, driver);
      }
    } catch (CompletionException failed) {
      throw new IOException("Aeron Cluster did not close: " + failed.getCause(), failed);
    } finally {
      removeSharedMemory();
      Runtime.getRuntime().removeShutdownHook(remover);
    }
  }

  private void endThread() {
    phase = Phase.CLOSED;
    threadEnded.join();
  }

  private void removeSharedMemory() {
    IoUtil.delete(settings.sharedMemory().getParent().toFile(), true);
  }
}
