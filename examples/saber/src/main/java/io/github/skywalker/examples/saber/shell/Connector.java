package io.github.skywalker.examples.saber.shell;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.github.skywalker.api.TextFile;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.admin.ZooKeeperAdmin;
import org.apache.zookeeper.client.ZKClientConfig;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Opens the sessions of the commands that are clients. */
public final class Connector {

  /** The client addresses of {@code saber cluster}. */
  public static final String LOCAL_CLUSTER = "127.0.0.1:2181,127.0.0.1:2182,127.0.0.1:2183";

  private static final int SESSION_MILLIS = 30_000;

  /** The list of a node's children can be far larger than the default limit of the client. */
  private static final int MAX_REPLY_BYTES = 256 << 20;

  private final ZKClientConfig config;
  private final int waitSeconds;

  /**
   * Reads the settings.
   *
   * @param file the properties of ZooKeeper's client, such as those for TLS; null for the defaults
   * @param waitSeconds the time limit for opening a session
   */
  public Connector(@Nullable Path file, int waitSeconds) throws IOException {
    if (waitSeconds < 1) {
      throw new IllegalArgumentException("--wait must be at least 1; got " + waitSeconds);
    }
    this.waitSeconds = waitSeconds;
    silenceZooKeeper();
    config = new ZKClientConfig();
    config.setProperty(ZKClientConfig.JUTE_MAXBUFFER, Integer.toString(MAX_REPLY_BYTES));
    if (file != null) {
      Properties properties = new Properties();
      properties.load(new StringReader(TextFile.read(file)));
      properties.forEach(
          (key, value) -> config.setProperty(key.toString(), value.toString().strip()));
    }
  }

  /**
   * Silences ZooKeeper's classes, unless {@code LOG_LEVEL} is set. They log their environment, and
   * a stack trace for each attempt to connect.
   */
  public static void silenceZooKeeper() {
    if (System.getenv("LOG_LEVEL") == null
        && LoggerFactory.getLogger("org.apache.zookeeper") instanceof Logger logger) {
      logger.setLevel(Level.OFF);
    }
  }

  /** Opens a session. The watcher receives all events except the first connection. */
  public ZooKeeper open(String servers, Watcher watcher) throws IOException, InterruptedException {
    CountDownLatch connected = new CountDownLatch(1);
    Watcher events =
        event -> {
          if (connected.getCount() == 0) {
            watcher.process(event);
          } else if (event.getState() == Watcher.Event.KeeperState.SyncConnected) {
            connected.countDown();
          }
        };
    ZooKeeper client;
    try {
      client =
          new ZooKeeperAdmin(servers.replaceAll("\\s*,\\s*", ","), SESSION_MILLIS, events, config);
    } catch (IllegalArgumentException malformed) {
      throw new IllegalArgumentException(
          "Expected HOST:PORT,HOST:PORT,..., for example 127.0.0.1:2181; got \"" + servers + '"',
          malformed);
    }
    if (!connected.await(waitSeconds, TimeUnit.SECONDS)) {
      client.close();
      throw new IOException(
          "No server of "
              + servers
              + " has answered within "
              + waitSeconds
              + " s. Does a majority of the servers run? LOG_LEVEL=WARN shows each attempt.");
    }
    return client;
  }
}
