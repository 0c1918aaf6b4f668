package io.github.skywalker.testkit.sim.checks;

import org.jspecify.annotations.NullMarked;

/** One build of the application, which an orchestrator rolls out. Builds compare by identity. */
@NullMarked
public final class Build {

  /** The effect of the commands that trigger the bug of a build. */
  public enum Bug {
    NONE,
    THROWS,
    /** The machine continues with a wrong state. */
    DIVERGES
  }

  private final int version;
  private final Bug bug;

  /**
   * Creates a build.
   *
   * @param version the version of its machines
   */
  public Build(int version, Bug bug) {
    this.version = version;
    this.bug = bug;
  }

  public int version() {
    return version;
  }

  public Bug bug() {
    return bug;
  }

  @Override
  public String toString() {
    return "version " + version + " with the bug " + bug;
  }
}
