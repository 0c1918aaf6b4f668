package io.github.skywalker.api;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The feeds that a node or a client can follow. Thread: any. No method blocks. Programs do not
 * implement this interface; later versions add methods.
 */
public interface Feeds {
  /** A managed group. */
  record Listed(int id, String name, String type) {}

  /**
   * Returns the feed of a managed group. The call sends no message.
   *
   * @throws IllegalArgumentException if no group can have this name
   */
  GroupFeed group(String name);

  /** Returns the feed of a managed group, or of a static group of this node. */
  GroupFeed group(int id);

  /**
   * Returns the feed of all managed groups of a type, including later ones.
   *
   * <p>Finding the groups needs a majority of the catalog.
   *
   * @throws IllegalArgumentException if no type can have this name
   */
  Feed type(String type);

  /** Lists the managed groups by their ids. Needs a majority of the catalog. */
  CompletableFuture<List<Listed>> groups();
}
