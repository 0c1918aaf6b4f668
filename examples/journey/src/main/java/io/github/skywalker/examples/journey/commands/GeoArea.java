package io.github.skywalker.examples.journey.commands;

import com.google.common.primitives.Ints;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The circle or box of a search, without its center.
 *
 * @param halfWidth the radius of a circle, or half the width of a box, in the unit
 * @param halfHeight the same for the height
 * @param unit the length of the unit in meters
 */
record GeoArea(boolean isCircle, double halfWidth, double halfHeight, double unit) {
  private static final double HALF_EQUATOR_METERS = 20037726.37;

  /** The steps to the east and north, in the order in which Redis searches the cells. */
  private static final int[][] NEIGHBOURS = {
    {0, 0}, {0, 1}, {0, -1}, {1, 0}, {-1, 0}, {1, 1}, {-1, 1}, {1, -1}, {-1, -1}
  };

  /** Parses a radius and a unit. */
  static GeoArea circle(Call call, int index) {
    double radius = Numbers.decimal(call.words[index], "ERR need numeric radius");
    call.require(radius >= 0, "ERR radius cannot be negative");
    return new GeoArea(true, radius, radius, GeoPoint.unit(call, index + 1));
  }

  /** Parses a width, a height and a unit. */
  static GeoArea box(Call call, int index) {
    double width = Numbers.decimal(call.words[index], "ERR need numeric width");
    double height = Numbers.decimal(call.words[index + 1], "ERR need numeric height");
    call.require(width >= 0 && height >= 0, "ERR height or width cannot be negative");
    return new GeoArea(false, width / 2, height / 2, GeoPoint.unit(call, index + 2));
  }

  boolean contains(GeoPoint center, GeoPoint point) {
    if (isCircle) {
      return center.metersTo(point) <= halfWidth * unit;
    }
    GeoPoint corner = new GeoPoint(center.longitude(), point.latitude());
    return corner.metersTo(center) <= halfHeight * unit
        && point.metersTo(corner) <= halfWidth * unit;
  }

  /**
   * Returns up to nine cells that cover the area. They are those of Redis, because they decide the
   * order of an unsorted result.
   */
  Set<GeoCell> cells(GeoPoint center) {
    double rise = halfHeight * unit / GeoPoint.EARTH_RADIUS_METERS / GeoPoint.RADIANS_PER_DEGREE;
    double south = center.latitude() - rise;
    double north = center.latitude() + rise;
    double nearestToPole = center.latitude() < 0 ? south : north;
    double spread =
        halfWidth
            * unit
            / GeoPoint.EARTH_RADIUS_METERS
            / StrictMath.cos(nearestToPole * GeoPoint.RADIANS_PER_DEGREE)
            / GeoPoint.RADIANS_PER_DEGREE;
    double west = center.longitude() - spread;
    double east = center.longitude() + spread;

    GeoCell middle = GeoCell.of(center, level(center));
    if (middle.level() > 1
        && (middle.moved(0, 1).north() < north
            || middle.moved(0, -1).south() > south
            || middle.moved(1, 0).east() < east
            || middle.moved(-1, 0).west() > west)) {
      middle = GeoCell.of(center, middle.level() - 1);
    }
    Set<GeoCell> cells = new LinkedHashSet<>();
    for (int[] step : NEIGHBOURS) {
      boolean isOutside =
          (step[0] < 0 && middle.west() < west)
              || (step[0] > 0 && middle.east() > east)
              || (step[1] < 0 && middle.south() < south)
              || (step[1] > 0 && middle.north() > north);
      if (!isOutside || middle.level() == 1) {
        cells.add(middle.moved(step[0], step[1]));
      }
    }
    return cells;
  }

  /**
   * Estimates the level at which a cell is as large as the area. Cells are narrow near the poles.
   */
  private int level(GeoPoint center) {
    double meters =
        unit
            * (isCircle
                ? halfWidth
                : StrictMath.sqrt(halfWidth * halfWidth + halfHeight * halfHeight));
    if (meters == 0) {
      return GeoCell.FINEST_LEVEL;
    }
    double latitude = Math.abs(center.latitude());
    int level = latitude > 80 ? -3 : latitude > 66 ? -2 : -1;
    for (; meters < HALF_EQUATOR_METERS; meters *= 2) {
      level++;
    }
    return Ints.constrainToRange(level, 1, GeoCell.FINEST_LEVEL);
  }
}
