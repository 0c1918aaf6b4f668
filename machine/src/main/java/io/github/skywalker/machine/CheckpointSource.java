package io.github.skywalker.machine;

import io.github.skywalker.machine.feed.FeedState;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Provides the files of a checkpoint that the machines load. Thread: apply loop. */
public interface CheckpointSource {

  /**
   * Returns whether the checkpoint contains the state of a machine. If not, no value for the
   * machine was executed up to the instance of the checkpoint.
   */
  boolean contains(int machine) throws IOException;

  /** Returns whether a machine had executed a value at the instance of the checkpoint. */
  boolean isUsed(int machine) throws IOException;

  /** Returns the result of {@link Capture#requests} at the instance of the checkpoint. */
  byte @Nullable [] requests() throws IOException;

  /** Returns the versions of the group at the instance of the checkpoint. */
  default MachineVersions versions() throws IOException {
    return MachineVersions.NONE;
  }

  /** Returns {@link GroupImage#lacksFeed} at the instance of the checkpoint. */
  default boolean lacksFeed() throws IOException {
    return false;
  }

  /** Records on disk that the machines begin to load the checkpoint. */
  void begin() throws IOException;

  Path directoryOf(int machine) throws IOException;

  /** Records on disk that all machines have loaded the checkpoint. */
  void end() throws IOException;

  /** Replaces the state of a feed by that at the instance of the checkpoint. */
  default void restoreFeed(FeedState feed) throws IOException {
    feed.clear();
  }

  /**
   * Returns a checkpoint that contains no machine, and no versions.
   *
   * @param areUsed the result of {@link #isUsed} for all machines
   */
  static CheckpointSource withoutMachines(boolean areUsed, byte @Nullable [] requests) {
    return new CheckpointSource() {
      @Override
      public boolean contains(int machine) {
        return false;
      }

      @Override
      public boolean isUsed(int machine) {
        return areUsed;
      }

      @Override
      public byte @Nullable [] requests() {
        return requests;
      }

      @Override
      public void begin() {}

      @Override
      public Path directoryOf(int machine) {
        throw new IllegalStateException("The checkpoint contains no machine");
      }

      @Override
      public void end() {}
    };
  }
}
