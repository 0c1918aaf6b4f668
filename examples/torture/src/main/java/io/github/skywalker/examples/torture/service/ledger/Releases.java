package io.github.skywalker.examples.torture.service.ledger;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The release with which each full node of the ledger starts. The old one has version 0 of the
 * machine, and the new one version 1. Thread: any.
 */
public final class Releases {
  private static final String OLD = "1.0";
  private static final String NEW = "2.1";

  /** The version of the tenants, as far as the clients know it. It only advances. */
  enum Stage {
    /** A node has the old release, so no tenant may have risen. */
    OLD,
    /** The last node starts with the new release. */
    RISING,
    /** All tenants have risen. */
    NEW
  }

  private final Map<Integer, String> ofNode = new ConcurrentHashMap<>();
  private volatile Stage stage = Stage.OLD;

  Releases(int fullNodes) {
    for (int node = 1; node <= fullNodes; node++) {
      ofNode.put(node, OLD);
    }
  }

  /** Returns the value of {@code --release} for a node. */
  String of(int node) {
    return ofNode.getOrDefault(node, NEW);
  }

  /** Gives a stopped node the new release. */
  public void upgrade(int node) {
    ofNode.put(node, NEW);
    if (!ofNode.containsValue(OLD)) {
      stage = Stage.RISING;
    }
  }

  /** Gives a stopped node the old release again. Another node must still have it. */
  public void rollBack(int node) {
    ofNode.put(node, OLD);
  }

  void haveRisen() {
    stage = Stage.NEW;
  }

  Stage stage() {
    return stage;
  }
}
