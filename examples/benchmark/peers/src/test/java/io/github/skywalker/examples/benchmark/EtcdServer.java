package io.github.skywalker.examples.benchmark;

import static io.github.skywalker.examples.benchmark.EtcdMessages.bytes;
import static io.github.skywalker.examples.benchmark.EtcdMessages.number;

import com.google.protobuf.ByteString;
import io.github.skywalker.examples.benchmark.meter.Waiting;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** A process of etcd with its default options, and room for 8 GiB. */
final class EtcdServer implements Closeable {
  // The numbers of fields in the messages of etcd's API.
  private static final int STATUS_HEADER = 1;
  private static final int STATUS_LEADER = 4;
  private static final int HEADER_MEMBER = 2;

  private final Process process;

  /**
   * Starts a member.
   *
   * @param peerPort the port that the other members know; it is also the name of the member
   * @param listenPort the port on which the member listens for the other members
   * @param peerPorts the {@code peerPort} of each member
   */
  EtcdServer(int clientPort, int peerPort, int listenPort, List<Integer> peerPorts, Path directory)
      throws IOException {
    String members =
        peerPorts.stream().map(port -> port + "=" + url(port)).collect(Collectors.joining(","));
    try {
      process =
          new ProcessBuilder(
                  System.getProperty(ComparedPrograms.ETCD),
                  "--name=" + peerPort,
                  "--data-dir=" + directory,
                  "--initial-cluster=" + members,
                  "--listen-client-urls=" + url(clientPort),
                  "--advertise-client-urls=" + url(clientPort),
                  "--listen-peer-urls=" + url(listenPort),
                  "--initial-advertise-peer-urls=" + url(peerPort),
                  "--quota-backend-bytes=" + (8L << 30),
                  "--logger=zap",
                  "--log-level=error")
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
    } catch (IOException missing) {
      throw new IOException(
          missing.getMessage() + ". Install etcd, or name its program with --etcd.", missing);
    }
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
  }

  private static String url(int port) {
    return "http://" + GrpcConnection.HOST + ":" + port;
  }

  /** Asks a member whether it is the leader. */
  static boolean isLeader(GrpcConnection member) throws IOException {
    ByteString status =
        Waiting.result(
            "The status of etcd",
            member.call("/etcdserverpb.Maintenance/Status", ByteString.EMPTY));
    return number(status, STATUS_LEADER) == number(bytes(status, STATUS_HEADER), HEADER_MEMBER);
  }

  boolean isAlive() {
    return process.isAlive();
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
