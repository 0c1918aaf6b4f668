package io.github.skywalker.examples.journey.keyspace;

/** Lets tests in other packages see the records of large values. */
public final class StoredParts {

  private StoredParts() {}

  public static long count(Keyspace keys) {
    keys.parts.writeBack();
    long[] count = {0};
    keys.records.forEach(Layout.start(Layout.PART), Layout.end(Layout.PART), row -> count[0]++);
    return count[0];
  }
}
