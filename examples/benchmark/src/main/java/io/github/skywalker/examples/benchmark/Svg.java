package io.github.skywalker.examples.benchmark;

import java.util.List;
import java.util.Locale;

/** An SVG image with a white background. */
final class Svg {

  private static final int ROW = 18;
  private static final int BAR = 14;
  private static final int GAP = 6;
  private static final List<String> COLOURS =
      List.of("#1f77b4", "#d62728", "#2ca02c", "#9467bd", "#ff7f0e", "#8c564b", "#17becf");

  private final StringBuilder text = new StringBuilder();

  Svg(int width, int height) {
    add(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\""
            + " font-family=\"sans-serif\" font-size=\"12\">",
        width, height);
    add("<rect width=\"%d\" height=\"%d\" fill=\"white\"/>", width, height);
  }

  /** Adds an element. */
  @SuppressWarnings("AnnotateFormatMethod")
  void add(String format, Object... arguments) {
    text.append(String.format(Locale.ROOT, format, arguments)).append('\n');
  }

  /**
   * Adds a text.
   *
   * @param anchor the part of the text that is at the position: start, middle or end
   */
  void text(double x, double y, String anchor, String words) {
    add("<text x=\"%.1f\" y=\"%.1f\" text-anchor=\"%s\">%s</text>", x, y, anchor, words);
  }

  /** Adds a grey line. */
  void grid(double x1, double y1, double x2, double y2) {
    add("<line x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\" stroke=\"#ddd\"/>", x1, y1, x2, y2);
  }

  /** Returns the colour of a series with a number. */
  static String colour(int series) {
    return COLOURS.get(series % COLOURS.size());
  }

  /** Adds the line of a series through points such as {@code 1,2 3,4}. */
  void line(String points, int series) {
    add(
        "<polyline points=\"%s\" fill=\"none\" stroke=\"%s\" stroke-width=\"2\"/>",
        points, colour(series));
  }

  /** Adds a horizontal bar of a series on the line of a text, and a label after it. */
  void bar(int x, int y, double length, int series, String label) {
    add(
        "<rect x=\"%d\" y=\"%d\" width=\"%.1f\" height=\"%d\" fill=\"%s\"/>",
        x, y - BAR + 3, length, BAR, colour(series));
    text(x + length + GAP, y, "start", label);
  }

  /** Adds the row of a series to a legend with an upper left corner. */
  void legend(double x, double y, String name, int series) {
    double row = y + ROW * (series + 1.0);
    add(
        "<rect x=\"%.1f\" y=\"%.1f\" width=\"10\" height=\"10\" fill=\"%s\"/>",
        x, row - 9, colour(series));
    text(x + ROW, row, "start", name);
  }

  /** Ends and returns the image. */
  String end() {
    add("</svg>");
    return text.toString();
  }
}
