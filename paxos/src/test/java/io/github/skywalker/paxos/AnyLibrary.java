package io.github.skywalker.paxos;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The library of this build, or that in the jar of a release. Both run in one process, each with
 * its own copy of {@link LibraryAdapter}. So these interfaces use only types of the JDK.
 */
public interface AnyLibrary {

  /** Returns the library in a jar. */
  static AnyLibrary in(String jar) throws IOException, ReflectiveOperationException {
    URL tests = AnyLibrary.class.getProtectionDomain().getCodeSource().getLocation();
    ClassLoader loader =
        new URLClassLoader(
            new URL[] {Path.of(jar).toUri().toURL(), tests}, ClassLoader.getPlatformClassLoader()) {
          @Override
          protected Class<?> findClass(String name) throws ClassNotFoundException {
            return name.startsWith(AnyLibrary.class.getName())
                ? AnyLibrary.class.getClassLoader().loadClass(name)
                : super.findClass(name);
          }
        };
    return (AnyLibrary)
        loader.loadClass(LibraryAdapter.class.getName()).getConstructor().newInstance();
  }

  String version();

  /**
   * Starts a managed node with the options of {@link ReleasedNodes}, and does not wait until it has
   * joined.
   *
   * @param nodeId the id that the node gets if its data directory is new
   */
  AnyNode start(List<String> addresses, int place, int nodeId, Path data) throws IOException;

  /** Starts a node with the static group 0. The nodes 1 to 3 found it, and others follow it. */
  AnyNode startStatic(List<String> addresses, int nodeId, Path data) throws IOException;

  /** Connects a client. */
  Sender connect(List<String> addresses) throws IOException;

  /** A client or a node. Its queries are linearizable. */
  interface Sender extends AutoCloseable {

    /** Proposes a value. The future fails unless the status is {@code OK}. */
    CompletableFuture<Void> propose(String group, String value);

    /** Asks a group one of the questions in {@link ReleasedNodes}. */
    String query(String group, String question);

    @Override
    void close();
  }

  /** A managed node. Its calls wait for their results. */
  interface AnyNode extends Sender {
    boolean isReady();

    /** Returns the format in which the data directory is written. */
    int format();

    void finalizeUpgrade();

    /** Returns {@link ReleasedNodes#placement} as this node knows it. */
    List<String> placement();

    /** Returns whether this many nodes are up, and all groups have their replicas and no move. */
    boolean isSettled(int nodes);

    /** Returns the ids of the nodes that hold a group. */
    List<Integer> members(String group);

    /** Returns the values in this node's own replica of a group. */
    List<String> replica(String group);

    /** Returns whether this node holds any group other than the catalog. */
    boolean hasReplicas();

    /** Asks for the role of the catalog's master, and returns whether this node has it. */
    boolean leadCatalog();

    void checkpointCatalog();

    void createGroup(String name, int replicas);

    void deleteGroup(String name);

    void setReplicas(String name, int replicas);

    void drain(int nodeId);

    void undrain(int nodeId);

    /** Returns whether a group is listed as one that needs a recovery. */
    boolean hasOutage(String group);

    void recoverGroup(String name);

    /** Writes a backup of the cluster, and returns the number of its groups without the catalog. */
    int backUp(Path directory) throws IOException;
  }
}
