package io.github.skywalker.examples.torture.cluster;

import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The results of a run. Errors are printed at once. Thread: any. */
public final class Results {

  private final PrintStream out;
  private final List<String> wrong = new ArrayList<>();
  private final List<String> undecided = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();
  private final List<String> halts = new ArrayList<>();
  private final SortedMap<Fault, Integer> faults = new TreeMap<>();
  private boolean muted;

  public Results(PrintStream out) {
    this.out = out;
  }

  /** Records an error of the cluster. */
  public synchronized void wrong(String what) {
    if (!muted) {
      out.println("WRONG: " + what);
      wrong.add(what);
    }
  }

  /** Ignores all further errors, because the run is being interrupted. */
  public synchronized void ignoreErrors() {
    muted = true;
  }

  /** Whether there are neither errors nor undecided checks. */
  public synchronized boolean passed() {
    return wrong.isEmpty() && undecided.isEmpty();
  }

  /** Records a check without a result. */
  public synchronized void undecided(String what) {
    undecided.add(what);
  }

  /** Records information for the summary. */
  public synchronized void note(String what) {
    notes.add(what);
  }

  /** Records that a group has halted on a node, or that a node has given up. */
  synchronized void halted(int node, String what) {
    halts.add("node " + node + ": " + what);
  }

  /** Counts a fault. */
  public synchronized void happened(Fault fault) {
    faults.merge(fault, 1, Integer::sum);
  }

  public synchronized List<String> wrong() {
    return List.copyOf(wrong);
  }

  public synchronized List<String> undecided() {
    return List.copyOf(undecided);
  }

  public synchronized List<String> notes() {
    return List.copyOf(notes);
  }

  public synchronized List<String> halts() {
    return List.copyOf(halts);
  }

  public synchronized SortedMap<Fault, Integer> faults() {
    return new TreeMap<>(faults);
  }
}
