package io.github.skywalker.paxos.admin.data;

/** The sums of some requests. Not thread-safe. */
final class Load {
  /**
   * The work for a request outside its machine. With it, one weight finds both the frequent and the
   * slow requests.
   */
  private static final long NANOS_OF_REQUEST = 20_000;

  long requests;
  long refused;
  long nanos;

  /** The time of the slowest request. */
  long longestNanos;

  /** The most weight that requests may have had before {@link Busiest} created this object. */
  long inherited;

  void add(long count, long ofThemRefused, long time, long longest) {
    requests += count;
    refused += ofThemRefused;
    nanos += time;
    longestNanos = Math.max(longestNanos, longest);
  }

  void add(Load other) {
    add(other.requests, other.refused, other.nanos, other.longestNanos);
  }

  long weight() {
    return inherited + nanos + requests * NANOS_OF_REQUEST;
  }
}
