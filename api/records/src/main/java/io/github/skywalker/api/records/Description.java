package io.github.skywalker.api.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.github.skywalker.api.records.Shape.Part;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of the types of a service in one version, with one line for each place in them.
 * It has no names of Java classes that the bytes lack, so those may change. Groups store its text,
 * so all later releases must read it, and must write the same lines for the same types. Thread:
 * one.
 */
final class Description {
  private static final String HEADER = "skywalker types 2";
  private static final Pattern VERSION = Pattern.compile("version (\\d{1,10})");
  private static final Pattern LINE =
      Pattern.compile("(.+): ([^:,]+)(?:, since (\\d{1,10}))?(?:, until (\\d{1,10}))?");

  /** The kinds whose parts have names that a program chooses. */
  private static final Map<String, String> NAMES_OF_PARTS =
      Map.of("record", "field", "enum", "constant", "sealed", "type");

  /**
   * The stored facts about a place.
   *
   * @param until the version that has removed it; 0 if it is still in use
   */
  record Line(String kind, long since, long until) {
    @Override
    public String toString() {
      return kind + (since == 0 ? "" : ", since " + since) + (until == 0 ? "" : ", until " + until);
    }
  }

  /**
   * The facts that only the running release has about a place.
   *
   * @param parent null for a command, query, result, row, key or event
   * @param noun "field", "constant" or "type"; null for other places
   * @param since the highest version on the way to the place
   */
  record Place(
      @Nullable String parent,
      @Nullable String noun,
      boolean isInKey,
      boolean hasEmptyValue,
      long since) {
    boolean isFieldOfKey() {
      return isInKey && "field".equals(noun);
    }
  }

  final long version;

  /** Those of the running release include the additions of later versions. */
  final SortedMap<String, Line> lines = new TreeMap<>();

  final Map<String, Place> places = new TreeMap<>();

  /** The shapes that enclose the present place, with their depths. */
  private final IdentityHashMap<Shape, Integer> enclosing = new IdentityHashMap<>();

  Description(long version) {
    this.version = version;
  }

  /** Adds a command, a query, a refusal or an event. */
  void add(String path, int since, Shape shape) {
    add(path, new Part("", since, 0, shape), new Place(null, null, false, false, since));
  }

  /** Adds a line that is no type, from a version on. */
  void addFact(String path, Line line, int since) {
    lines.put(path, line);
    places.put(path, new Place(null, null, false, false, since));
  }

  /** Adds the result of a request, or the row of a key, which were added in a version. */
  void addDependent(String path, int since, Shape shape) {
    add(path, new Part("", 0, 0, shape), new Place(null, null, false, false, since));
  }

  /**
   * Adds the key of a table. The positions of its fields are stored too, because they decide its
   * order.
   */
  void addKey(String path, StoredTable table, Shape shape) {
    Part root = new Part("", table.since(), table.until(), 0, shape);
    add(path, root, new Place(null, null, true, false, table.since()));
  }

  private void add(String path, Part part, Place outer) {
    Shape shape = part.shape();
    Integer depth = enclosing.get(shape);
    String kind = "constant".equals(outer.noun) ? "constant" : shape.kindIn(version);
    if (depth != null) {
      kind = "the " + kind + " of level " + depth;
    }
    if (outer.isFieldOfKey()) {
      kind += " at position " + part.position();
    }
    int own = Math.max(part.since(), shape.since());
    long since = Math.max(own, outer.since);
    lines.put(path, new Line(kind, own, part.until() <= version ? part.until() : 0));
    places.put(
        path, new Place(outer.parent, outer.noun, outer.isInKey, outer.hasEmptyValue, since));
    if (depth == null) {
      enclosing.put(shape, enclosing.size());
      String noun = NAMES_OF_PARTS.get(shape.kind());
      for (Part each : shape.parts()) {
        Place inner = new Place(path, noun, outer.isInKey, each.shape().empty() != null, since);
        add(path + "." + each.name(), each, inner);
      }
      enclosing.remove(shape);
    }
  }

  /**
   * Reads the result of {@link #toString}, with any line ends.
   *
   * @throws IllegalArgumentException if it is not complete and unchanged
   */
  static Description parse(String text) {
    List<String> all = text.stripTrailing().lines().toList();
    Matcher version = VERSION.matcher(all.size() < 2 ? "" : all.get(1));
    if (!version.matches() || !all.getFirst().equals(HEADER)) {
      throw new IllegalArgumentException(
          "The description does not begin with \"" + HEADER + "\" and a version");
    }
    List<String> content = all.subList(0, all.size() - 1);
    if (!all.getLast().equals(checksumOf(String.join("\n", content) + "\n"))) {
      throw new IllegalArgumentException(
          "The description is cut off or was edited, because it does not end with its checksum");
    }
    Description description = new Description(Long.parseLong(version.group(1)));
    for (String each : content.subList(2, content.size())) {
      Matcher line = LINE.matcher(each);
      if (!line.matches()) {
        throw new IllegalArgumentException("The description has the line " + Mismatch.quote(each));
      }
      description.lines.put(
          line.group(1), new Line(line.group(2), numberOf(line.group(3)), numberOf(line.group(4))));
    }
    return description;
  }

  private static long numberOf(@Nullable String digits) {
    return digits == null ? 0 : Long.parseLong(digits);
  }

  private static String checksumOf(String content) {
    CRC32C checksum = new CRC32C();
    checksum.update(content.getBytes(UTF_8));
    return "checksum " + Long.toHexString(checksum.getValue());
  }

  /** Returns the text, without the additions of later versions. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder(HEADER + "\nversion " + version + "\n");
    places.forEach((path, place) -> {
      if (place.since <= version) {
        text.append(path).append(": ").append(lines.get(path)).append('\n');
      }
    });
    return text + checksumOf(text.toString()) + "\n";
  }
}
