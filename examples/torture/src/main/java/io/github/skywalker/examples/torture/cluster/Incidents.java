package io.github.skywalker.examples.torture.cluster;

import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;

/**
 * Judges the exits, halts and error answers of nodes. They are errors of the cluster, unless the
 * disk of the process has failed or the files of the node were damaged. Thread: any.
 */
public final class Incidents {

  private static final Pattern HALT =
      Pattern.compile("Group .+ halts on node|halts all its groups");

  /** The errors that the library logs if it finds that replicas differ. Nothing excuses them. */
  private static final Pattern DIVERGENCE =
      Pattern.compile("differs between nodes|a different value than node|has proposed two values");

  /** The number of unexpected exits after which a node is not started again. */
  private static final int MAX_CRASHES = 3;

  private final IntPredicate isRefusal;
  private final Results results;
  private final Set<Integer> damaged = ConcurrentHashMap.newKeySet();
  private final Set<Integer> withFailedDisk = ConcurrentHashMap.newKeySet();
  private final Set<Integer> refusing = ConcurrentHashMap.newKeySet();
  private final Map<Integer, Integer> crashes = new ConcurrentHashMap<>();

  /** See {@link Service#isRefusal} for {@code isRefusal}. */
  Incidents(IntPredicate isRefusal, Results results) {
    this.isRefusal = isRefusal;
    this.results = results;
  }

  /** Records that files of a node were damaged. The node may find that at any later time. */
  public void filesDamaged(int node) {
    damaged.add(node);
  }

  /** Records that a node has an empty disk now. */
  void diskEmptied(int node) {
    damaged.remove(node);
  }

  public boolean hasDamagedFiles(int node) {
    return damaged.contains(node);
  }

  /** Records that the disk of a node is going to fail. This counts until its next start. */
  public void diskFails(int node) {
    withFailedDisk.add(node);
  }

  /** Whether the latest process of a node has exited with an excused refusal. */
  public boolean hasRefused(int node) {
    return refusing.contains(node);
  }

  private boolean hadStorageFault(int node) {
    return damaged.contains(node) || withFailedDisk.contains(node);
  }

  /** Throws {@link BrokenCluster} if a node has exited unexpectedly too often. */
  public void checkCrashes(int node) {
    if (crashes.getOrDefault(node, 0) >= MAX_CRASHES) {
      throw new BrokenCluster(
          "node "
              + node
              + " has exited unexpectedly "
              + MAX_CRASHES
              + " times; the run ends early");
    }
  }

  void starting(int node) {
    checkCrashes(node);
    withFailedDisk.remove(node);
    refusing.remove(node);
  }

  void exited(int node, Exit exit, Path log) {
    Exit.Verdict verdict = exit.judge(hadStorageFault(node), isRefusal);
    if (verdict == Exit.Verdict.REFUSAL) {
      refusing.add(node);
      results.halted(node, "exited with " + exit);
    } else if (verdict == Exit.Verdict.UNEXPECTED) {
      crashes.merge(node, 1, Integer::sum);
      results.wrong("node " + node + " has exited unexpectedly, with " + exit + "; see " + log);
    }
  }

  void printed(int node, String line) {
    if (DIVERGENCE.matcher(line).find()) {
      results.wrong("node " + node + " reports: " + line);
    } else if (HALT.matcher(line).find()) {
      if (hadStorageFault(node)) {
        results.halted(node, line);
      } else {
        results.wrong("node " + node + " halts without a fault of its disk or files: " + line);
      }
    }
  }

  /** Reports an error answer, unless a fault explains it. */
  public void answered(UnexpectedAnswer answer) {
    if (!hadStorageFault(answer.node())) {
      results.wrong(String.valueOf(answer.getMessage()));
    }
  }
}
