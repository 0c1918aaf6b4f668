package io.github.skywalker.examples.journey.commands;

import io.github.skywalker.examples.journey.keyspace.Bytes;
import io.github.skywalker.examples.journey.keyspace.CommandException;
import io.github.skywalker.examples.journey.keyspace.Decimals;
import java.math.BigDecimal;
import java.math.RoundingMode;

/**
 * A position in degrees, on the sphere that Redis assumes. {@link StrictMath} gives the same
 * results on all replicas. The order of the operations is that of Redis, so that the rounding is
 * too.
 */
record GeoPoint(double longitude, double latitude) {
  static final double MAX_LONGITUDE = 180;

  /** The limit of the Web Mercator projection. */
  static final double MAX_LATITUDE = 85.05112878;

  static final double EARTH_RADIUS_METERS = 6372797.560856;
  static final double RADIANS_PER_DEGREE = Math.PI / 180;

  /** Parses the longitude at an index, and the latitude after it. */
  static GeoPoint parse(Call call, int index) {
    double longitude = Numbers.decimal(call.words[index], Numbers.NOT_FLOAT);
    double latitude = Numbers.decimal(call.words[index + 1], Numbers.NOT_FLOAT);
    if (Math.abs(longitude) > MAX_LONGITUDE || Math.abs(latitude) > MAX_LATITUDE) {
      throw new CommandException(
          "ERR invalid longitude,latitude pair " + fixed(longitude, 6) + "," + fixed(latitude, 6));
    }
    return new GeoPoint(longitude, latitude);
  }

  /** Returns the position of a member of a sorted set. */
  static GeoPoint ofScore(double score) {
    return GeoCell.ofScore(score).center();
  }

  /** Parses a unit, and returns its length in meters. */
  static double unit(Call call, int index) {
    return switch (call.option(index)) {
      case "m" -> 1;
      case "km" -> 1000;
      case "ft" -> 0.3048;
      case "mi" -> 1609.34;
      default ->
          throw new CommandException("ERR unsupported unit provided. please use M, KM, FT, MI");
    };
  }

  static void writeDistance(Replies out, double distance) {
    out.bulk(Bytes.of(fixed(distance, 4)));
  }

  /** Prints a number like {@code %f} in C. */
  private static String fixed(double value, int places) {
    return Double.isFinite(value) ? rounded(value, places).toPlainString() : Decimals.format(value);
  }

  private static BigDecimal rounded(double value, int places) {
    return new BigDecimal(value).setScale(places, RoundingMode.HALF_EVEN);
  }

  void write(Replies out) {
    out.arrayOf(2);
    for (double degrees : new double[] {longitude, latitude}) {
      String text = rounded(degrees, 17).stripTrailingZeros().toPlainString();
      if (out.isResp3()) {
        out.checkLimit(text.length());
        out.line(',', text);
      } else {
        out.bulk(Bytes.of(text));
      }
    }
  }

  /** Returns the distance along the surface, by the haversine formula. */
  double metersTo(GeoPoint other) {
    double v =
        StrictMath.sin((other.longitude * RADIANS_PER_DEGREE - longitude * RADIANS_PER_DEGREE) / 2);
    double from = latitude * RADIANS_PER_DEGREE;
    double to = other.latitude * RADIANS_PER_DEGREE;
    if (v == 0) {
      return EARTH_RADIUS_METERS * Math.abs(to - from);
    }
    double u = StrictMath.sin((to - from) / 2);
    double haversine = u * u + StrictMath.cos(from) * StrictMath.cos(to) * v * v;
    // Rounding can exceed 1 for opposite points.
    return 2 * EARTH_RADIUS_METERS * StrictMath.asin(Math.min(1, StrictMath.sqrt(haversine)));
  }
}
