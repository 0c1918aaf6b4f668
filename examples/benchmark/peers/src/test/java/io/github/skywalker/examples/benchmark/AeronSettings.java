package io.github.skywalker.examples.benchmark;

import io.aeron.Aeron;
import io.aeron.RethrowingErrorHandler;
import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import java.io.IOException;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NoOpLock;

/**
 * The settings of the parts of one Aeron Cluster node.
 *
 * @param member the index of the node among the members
 * @param idle what a thread without work does; it has no state, so that all threads can share it
 * @param sharedMemory the directory of the media driver
 * @param directory the directory on the disk
 */
record AeronSettings(
    int member,
    List<String> members,
    IdleStrategy idle,
    Path sharedMemory,
    Path directory,
    ErrorHandler errors) {

  static final String HOST = "127.0.0.1";

  /** Without an interface, a socket that sends would be bound to all addresses. */
  private static final String UDP = "aeron:udp?interface=" + HOST;

  private static final String SMALL_UDP = UDP + "|term-length=64k";
  private static final String LARGE_TERMS = "term-length=16m";
  private static final int OTHER_TERM_BYTES = 1 << 20;
  private static final int MTU_BYTES = 8192;
  private static final int SOCKET_BYTES = 2 << 20;

  /** The most messages that a part takes in one turn: a whole window of the table. */
  private static final int FRAGMENTS = 1024;

  /** Syncs the data of each write before its position is reported. */
  private static final int SYNC_DATA = 1;

  MediaDriver.Context driver() throws IOException {
    int socketBytes = socketBytes();
    return new MediaDriver.Context()
        .aeronDirectoryName(sharedMemory.toString())
        .threadingMode(ThreadingMode.INVOKER)
        .termBufferSparseFile(false)
        .publicationTermBufferLength(OTHER_TERM_BYTES)
        .ipcTermBufferLength(OTHER_TERM_BYTES)
        .mtuLength(MTU_BYTES)
        .ipcMtuLength(MTU_BYTES)
        .socketRcvbufLength(socketBytes)
        .socketSndbufLength(socketBytes)
        .initialWindowLength(socketBytes)
        .errorHandler(errors);
  }

  /** Returns the size of socket buffers, which the operating system may limit. */
  private static int socketBytes() throws IOException {
    try (DatagramChannel probe = DatagramChannel.open()) {
      probe.setOption(StandardSocketOptions.SO_RCVBUF, SOCKET_BYTES);
      return Math.min(SOCKET_BYTES, probe.getOption(StandardSocketOptions.SO_RCVBUF));
    }
  }

  /** The archive has its own thread, so that a sync does not delay the network. */
  Archive.Context archive() {
    String own = members.get(member);
    return new Archive.Context()
        .aeronDirectoryName(sharedMemory.toString())
        .archiveDir(directory.resolve("archive").toFile())
        .threadingMode(ArchiveThreadingMode.SHARED)
        .idleStrategySupplier(() -> idle)
        .fileSyncLevel(SYNC_DATA)
        .catalogFileSyncLevel(SYNC_DATA)
        .controlChannel("aeron:udp?endpoint=" + own.substring(own.lastIndexOf(',') + 1))
        .replicationChannel("aeron:udp?endpoint=" + HOST + ":0")
        .recordingEventsEnabled(false)
        .errorHandler(errors);
  }

  ClusteredServiceContainer.Context container() {
    return new ClusteredServiceContainer.Context()
        .aeronDirectoryName(sharedMemory.toString())
        .clusterDir(directory.resolve("cluster").toFile())
        .archiveContext(archiveClient(idle))
        .idleStrategySupplier(() -> idle)
        .logFragmentLimit(FRAGMENTS)
        .errorHandler(errors);
  }

  /**
   * Returns the settings of the consensus module. The first member is always the leader.
   *
   * @param waiting runs the media driver while the module waits for the archive or the service
   */
  ConsensusModule.Context consensus(IdleStrategy waiting) {
    return new ConsensusModule.Context()
        .clusterMemberId(member)
        .clusterMembers(String.join("|", members))
        .appointedLeaderId(0)
        .clusterDir(directory.resolve("cluster").toFile())
        .archiveContext(archiveClient(waiting))
        .useAgentInvoker(true)
        .idleStrategySupplier(() -> waiting)
        .isIpcIngressAllowed(true)
        .ingressFragmentLimit(FRAGMENTS)
        .ingressChannel("aeron:udp?term-length=64k")
        .logChannel(UDP + "|" + LARGE_TERMS)
        .consensusChannel(SMALL_UDP)
        .leaderArchiveControlChannel(SMALL_UDP)
        .followerCatchupChannel(UDP)
        .replicationChannel("aeron:udp?endpoint=" + HOST + ":0")
        .errorHandler(errors);
  }

  private static AeronArchive.Context archiveClient(IdleStrategy idle) {
    String channel = AeronArchive.Configuration.LOCAL_CONTROL_CHANNEL_DEFAULT;
    return new AeronArchive.Context()
        .controlRequestChannel(channel)
        .controlResponseChannel(channel)
        .idleStrategy(idle);
  }

  /** Returns the settings of a connection to the media driver, for the thread that runs it. */
  Aeron.Context connection(AgentInvoker driver) {
    return new Aeron.Context()
        .aeronDirectoryName(sharedMemory.toString())
        .useConductorAgentInvoker(true)
        .driverAgentInvoker(driver)
        .clientLock(NoOpLock.INSTANCE)
        .preTouchMappedMemory(true)
        .subscriberErrorHandler(RethrowingErrorHandler.INSTANCE)
        .errorHandler(errors);
  }

  /** Returns the settings of a client in another process. The first member is always the leader. */
  AeronCluster.Context udpClient() {
    return new AeronCluster.Context()
        .ingressChannel(UDP + "|" + LARGE_TERMS)
        .ingressEndpoints("0=" + members.get(0).split(",", -1)[1])
        .egressChannel("aeron:udp?endpoint=" + HOST + ":0")
        .messageTimeoutNs(TimeUnit.MINUTES.toNanos(1)) // The nodes may still be electing.
        .errorHandler(errors);
  }

  /** Returns the settings of the client on the leader, which uses shared memory in both ways. */
  AeronCluster.Context client() {
    return new AeronCluster.Context()
        .ingressChannel("aeron:ipc?" + LARGE_TERMS)
        .egressChannel("aeron:ipc?" + LARGE_TERMS)
        .errorHandler(errors);
  }
}
