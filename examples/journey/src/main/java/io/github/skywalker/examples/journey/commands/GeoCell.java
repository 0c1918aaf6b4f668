package io.github.skywalker.examples.journey.commands;

/**
 * A cell of a grid over the earth. The score of a member interleaves the column and the row of its
 * cell in the finest grid, so each cell of a coarser grid is one range of scores.
 *
 * @param level the grid has 2^level columns and rows
 * @param column counts from the west
 * @param row counts from the south
 */
record GeoCell(int level, long column, long row) {
  static final int FINEST_LEVEL = 26;

  private static final String GEOHASH_DIGITS = "0123456789bcdefghjkmnpqrstuvwxyz";

  static GeoCell of(GeoPoint point, int level) {
    return of(point, level, GeoPoint.MAX_LATITUDE);
  }

  private static GeoCell of(GeoPoint point, int level, double maxLatitude) {
    return new GeoCell(
        level,
        index(point.longitude(), GeoPoint.MAX_LONGITUDE, level),
        index(point.latitude(), maxLatitude, level));
  }

  private static long index(double degrees, double max, int level) {
    return (long) ((degrees + max) / (2 * max) * (1L << level));
  }

  static GeoCell ofScore(double score) {
    long bits = (long) score;
    long column = 0;
    long row = 0;
    for (int bit = 0; bit < Integer.SIZE; bit++) {
      column |= ((bits >>> (2 * bit + 1)) & 1) << bit;
      row |= ((bits >>> (2 * bit)) & 1) << bit;
    }
    return new GeoCell(FINEST_LEVEL, column, row);
  }

  /** Returns the standard geohash of a point. Its rows reach the poles, and its last digit is 0. */
  static String geohash(GeoPoint point) {
    long bits = of(point, FINEST_LEVEL, 90).firstScore();
    StringBuilder text = new StringBuilder();
    for (int shift = 2 * FINEST_LEVEL - 5; shift >= 0; shift -= 5) {
      text.append(GEOHASH_DIGITS.charAt((int) (bits >> shift) & 31));
    }
    return text.append('0').toString();
  }

  long firstScore() {
    long bits = 0;
    for (int bit = 0; bit <= level; bit++) {
      bits |= (((column >> bit) & 1) << (2 * bit + 1)) | (((row >> bit) & 1) << (2 * bit));
    }
    return bits * scores();
  }

  /** Returns the number of scores in the cell. */
  long scores() {
    return 1L << (2 * (FINEST_LEVEL - level));
  }

  /** Returns a neighbour. The grid wraps around in both directions. */
  GeoCell moved(int east, int north) {
    long mask = (1L << level) - 1;
    return new GeoCell(
        level,
        east == 0 ? column : (column + east) & mask,
        north == 0 ? row : (row + north) & mask);
  }

  double west() {
    return degrees(column, GeoPoint.MAX_LONGITUDE);
  }

  double east() {
    return degrees(column + 1, GeoPoint.MAX_LONGITUDE);
  }

  double south() {
    return degrees(row, GeoPoint.MAX_LATITUDE);
  }

  double north() {
    return degrees(row + 1, GeoPoint.MAX_LATITUDE);
  }

  private double degrees(long index, double max) {
    return -max + (double) index / (1L << level) * (2 * max);
  }

  GeoPoint center() {
    return new GeoPoint(
        Math.min((west() + east()) / 2, GeoPoint.MAX_LONGITUDE),
        Math.min((south() + north()) / 2, GeoPoint.MAX_LATITUDE));
  }
}
