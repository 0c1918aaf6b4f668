package io.github.skywalker.util;

/** Identifies the operating system, for the few calls that differ between systems. */
public final class OperatingSystem {

  /** Whether this process runs on Windows. */
  public static final boolean IS_WINDOWS = System.getProperty("os.name", "").startsWith("Windows");

  private OperatingSystem() {}
}
