package io.github.skywalker.examples.torture.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;

/**
 * The service under test: how to start its nodes, and how clients and operators talk to them.
 * Faults, history and checks are the same for all services. Thread: any.
 */
public interface Service {

  /**
   * Returns the words that follow the options of the JVM: class path, main class and arguments. The
   * process must stop when its standard input ends.
   *
   * @param contacts the founding members, if the node is one of them; otherwise the other nodes
   */
  List<String> command(int node, Path data, List<Integer> contacts, boolean hasOwnDisk);

  /** Whether a line of the output says that the node listens for clients. */
  boolean isReady(String line);

  /** Whether an exit code is one with which a node refuses to start or to continue. */
  boolean isRefusal(int exitCode);

  /** Returns the directory of the library's files, within the data directory of a node. */
  Path libraryDirectory(Path data);

  /** Returns the files that the service writes itself. */
  default List<Path> ownFiles(Path data) {
    Path library = libraryDirectory(data);
    return FileTrees.files(data).stream().filter(file -> !file.startsWith(library)).toList();
  }

  /** Returns the size of the disk that a node needs. */
  int diskMebibytes();

  /** Connects a client to a node. */
  Connection connect(int node, int answerMillis) throws IOException;

  /** Returns the status of the groups on a node. Static groups are in the order of their ids. */
  List<GroupStatus> status(int node, int answerMillis) throws IOException;

  /**
   * Asks a member to change the membership of a group. The service may change other groups too.
   *
   * @param group the status of the group on that member
   * @param out the node to remove; 0 for none
   * @param in the node to add; 0 for none
   * @return why the membership was not changed; empty if it was
   */
  String change(int member, GroupStatus group, int out, int in, int answerMillis)
      throws IOException;

  /** Asks the master of a group to hand over. The service may choose another successor. */
  void retire(int master, int group, int successor, int answerMillis) throws IOException;

  /** Describes a difference between the states of idle nodes. Returns empty if there is none. */
  String difference(SortedSet<Integer> nodes) throws IOException, InterruptedException;

  /** Returns the resources that the process of a node uses. */
  Resources measure(int node, long pid, Path data) throws IOException;

  /** Returns the work that runs beside the clients of the history. Called once. */
  Background background(Cluster cluster, Results results);

  /** Closes the clients that the service holds in this process. */
  default void close() {}
}
