package io.github.skywalker.examples.benchmark;

import io.aeron.Aeron;
import io.aeron.driver.MediaDriver;
import io.github.skywalker.examples.benchmark.system.ClientEndpoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.agrona.IoUtil;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.IdleStrategy;

/** A client that reaches Aeron Cluster over UDP. One thread runs it and its media driver. */
final class AeronUdpClient extends ClientEndpoint {

  private final AeronSettings settings;
  private final AeronClient client = new AeronClient();
  private final CompletableFuture<Void> connected = new CompletableFuture<>();
  private final CompletableFuture<Void> ended;
  private volatile boolean isClosing;

  /** Connects to the nodes, and waits until their leader has opened the session. */
  AeronUdpClient(List<String> members, IdleStrategy idle, Path directory) throws IOException {
    super(1);
    Path memory = AeronNode.newSharedMemory(directory);
    this.settings =
        new AeronSettings(0, members, idle, memory, directory, Throwable::printStackTrace);
    MediaDriver driver = MediaDriver.launch(settings.driver());
    this.ended =
        CompletableFuture.runAsync(() -> run(driver), task -> new Thread(task, "client").start());
    try {
      CompletableFuture.anyOf(connected, ended).join();
    } catch (CompletionException failed) {
      throw new IOException("Aeron's client did not connect: " + failed.getCause(), failed);
    }
  }

  private void run(MediaDriver driver) {
    AgentInvoker media = driver.sharedAgentInvoker();
    try (driver;
        Aeron aeron = Aeron.connect(settings.connection(media))) {
      client.connect(settings.udpClient().aeron(aeron));
      while (!isClosing) {
        settings
            .idle()
            .idle(client.poll() + aeron.conductorAgentInvoker().invoke() + media.invoke());
        if (!connected.isDone() && client.isConnected()) {
          connected.complete(null);
        }
      }
      client.close();
    } finally {
      IoUtil.delete(settings.sharedMemory().getParent().toFile(), true);
    }
  }

  @Override
  public void propose(int group, byte[] value, Done done) {
    client.propose(group, value, done);
  }

  @Override
  public void close() {
    isClosing = true;
    ended.join();
  }
}
