package io.github.skywalker.examples.benchmark.features;

import io.github.skywalker.api.Shard;
import java.util.Locale;
import java.util.StringJoiner;

/**
 * One thing to time.
 *
 * @param bytes the size of each value
 * @param rows the number of rows in the table; 0 without a table
 * @param inFlight the number of calls in flight; 0 for a job, which handles all rows once
 */
record Case(Feature feature, Via via, Storage storage, int bytes, int rows, int inFlight) {
  /** Reads the result of {@link #words}. */
  static Case parse(String line) {
    String[] words = line.split(" ", -1);
    return new Case(
        Feature.valueOf(words[0]),
        Via.valueOf(words[1]),
        Storage.valueOf(words[2]),
        Integer.parseInt(words[3]),
        Integer.parseInt(words[4]),
        Integer.parseInt(words[5]));
  }

  String words() {
    return "%s %s %s %s %s %s".formatted(feature.name(), via, storage, bytes, rows, inFlight);
  }

  boolean isJob() {
    return inFlight == 0;
  }

  /** Returns the case that does only the work on which this one is built. */
  Case floor() {
    if (isJob()) {
      return new Case(Feature.FILL, Via.CLIENT, storage, bytes, rows, 0);
    } else if (via == Via.GATEWAY || via == Via.TOOL) {
      Feature plain = feature == Feature.PUT_WITH_KEY ? Feature.PUT : feature;
      return new Case(plain, Via.CLIENT, storage, bytes, rows, inFlight);
    }
    return switch (feature) {
      case PUT_PAGE -> new Case(Feature.PLAIN_PUT, Via.DIRECT, storage, bytes, rows, inFlight);
      case GET_PAGE -> new Case(Feature.PLAIN_GET, Via.DIRECT, storage, bytes, rows, inFlight);
      case MESSAGE -> new Case(Feature.PUT, via, storage, bytes, rows, inFlight);
      case GET, INDEX_GET, MAP_GET -> raw(Feature.QUERY);
      case LOCK -> raw(Feature.TWO_PROPOSALS);
      default -> raw(Feature.PROPOSAL);
    };
  }

  private Case raw(Feature call) {
    return new Case(call, via, Storage.NONE, bytes, 0, inFlight);
  }

  /** Returns the group type of the case's machine. */
  String type() {
    return FeatureNode.typeOf(storage, feature == Feature.MESSAGE || feature == Feature.EVENT);
  }

  /** Returns the name of the shards with the rows. Cases with the same rows share them. */
  String shards() {
    return type() + "-" + rows + "x" + bytes;
  }

  /** Returns the group of the only shard, so that each case has one log, as its floor has. */
  String group() {
    return new Shard(shards(), 0, 1).group();
  }

  @Override
  public String toString() {
    StringJoiner text = new StringJoiner(", ").add(feature.toString());
    if (via != Via.DIRECT) {
      text.add(via.name().toLowerCase(Locale.ROOT));
    }
    if (storage != Storage.NONE) {
      text.add(storage == Storage.MEMORY ? "memory" : "RocksDB");
    }
    text.add(bytes < 1_000 ? bytes + " B" : bytes / 1_000 + " kB");
    if (rows > 0) {
      text.add(String.format(Locale.ROOT, "%,d rows", rows));
    }
    if (!isJob()) {
      text.add(String.format(Locale.ROOT, "%,d in flight", inFlight));
    }
    return text.toString();
  }
}
