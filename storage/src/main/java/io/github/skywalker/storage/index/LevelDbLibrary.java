package io.github.skywalker.storage.index;

import org.iq80.leveldb.DBFactory;
import org.iq80.leveldb.impl.Iq80DBFactory;

/** Loads the Java port of LevelDB. */
public final class LevelDbLibrary {

  /** The system property that tells the Java port whether to map its files into memory. */
  private static final String MAPS_FILES = "leveldb.mmap";

  private LevelDbLibrary() {}

  /**
   * Returns the Java port. It does not map files into memory, unless this process has used it
   * before or sets the system property {@code leveldb.mmap}.
   */
  public static synchronized DBFactory javaPort() {
    if (System.getProperty(MAPS_FILES) != null) {
      return Iq80DBFactory.factory;
    }
    System.setProperty(MAPS_FILES, "false");
    try {
      return Iq80DBFactory.factory; // The first use of the class reads the property.
    } finally {
      System.clearProperty(MAPS_FILES);
    }
  }
}
