package io.github.skywalker.api.records;

import io.github.skywalker.api.records.Shape.Part;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of the types of a service, with one line for each place in them. It has no names
 * of Java classes that the bytes lack, so those may change. Later releases read the text of earlier
 * ones. Thread: one.
 */
final class Description {
  private static final String HEADER = "skywalker types 1";
  private static final Pattern VERSION = Pattern.compile("version (\\d{1,10})");
  private static final Pattern LINE = Pattern.compile("(.+): ([^:,]+)(?:, since (\\d{1,10}))?");

  /** The kinds whose parts have names that a program chooses. */
  private static final Map<String, String> NAMES_OF_PARTS =
      Map.of("record", "field", "enum", "constant", "sealed", "type");

  private record Line(String kind, long since) {
    @Override
    public String toString() {
      return since == 0 ? kind : kind + ", since " + since;
    }
  }

  /**
   * The facts that only the running release has about a place.
   *
   * @param parent null for a command, query, result, row, key or event
   * @param noun "field", "constant" or "type"; null for other places
   */
  private record Place(
      @Nullable String parent, @Nullable String noun, boolean isInKey, boolean hasEmptyValue) {
    boolean isFieldOfKey() {
      return isInKey && "field".equals(noun);
    }
  }

  private final long version;
  private final SortedMap<String, Line> lines = new TreeMap<>();
  private final Map<String, Place> places = new TreeMap<>();

  /** The shapes that enclose the present place, with their depths. */
  private final IdentityHashMap<Shape, Integer> enclosing = new IdentityHashMap<>();

  Description(long version) {
    this.version = version;
  }

  void add(String path, int since, Shape shape) {
    add(path, new Part("", since, 0, shape), new Place(null, null, false, false));
  }

  /**
   * Adds the key of a table. The positions of its fields are stored too, because they decide its
   * order.
   */
  void addKey(String path, Shape shape) {
    add(path, new Part("", 0, 0, shape), new Place(null, null, true, false));
  }

  private void add(String path, Part part, Place place) {
    Shape shape = part.shape();
    Integer depth = enclosing.get(shape);
    String kind = "constant".equals(place.noun) ? "constant" : shape.kind();
    if (depth != null) {
      kind = "the " + kind + " of level " + depth;
    }
    if (place.isFieldOfKey()) {
      kind += " at position " + part.position();
    }
    lines.put(path, new Line(kind, Math.max(part.since(), shape.since())));
    places.put(path, place);
    if (depth == null) {
      enclosing.put(shape, enclosing.size());
      String noun = NAMES_OF_PARTS.get(shape.kind());
      for (Part each : shape.parts()) {
        Place inner = new Place(path, noun, place.isInKey, each.shape().empty() != null);
        add(path + "." + each.name(), each, inner);
      }
      enclosing.remove(shape);
    }
  }

  /** Reads the result of {@link #toString}, with any line ends. */
  static Description parse(String text) {
    List<String> all = text.lines().toList();
    Matcher version = VERSION.matcher(all.size() < 2 ? "" : all.get(1));
    if (!version.matches() || !all.get(0).equals(HEADER)) {
      throw new IllegalArgumentException(
          "A description of types begins with \""
              + HEADER
              + "\" and a version; use the text of"
              + " Service.describe");
    }
    Description description = new Description(Long.parseLong(version.group(1)));
    for (int i = 2; i < all.size(); i++) {
      Matcher line = LINE.matcher(all.get(i));
      if (line.matches()) {
        long since = line.group(3) == null ? 0 : Long.parseLong(line.group(3));
        description.lines.put(line.group(1), new Line(line.group(2), since));
      } else if (!all.get(i).isBlank()) {
        throw new IllegalArgumentException(
            "Line " + (i + 1) + " of the description is invalid: " + Mismatch.quote(all.get(i)));
      }
    }
    return description;
  }

  /** Returns one sentence for each change that data or programs of a release cannot follow. */
  List<String> forbiddenChangesSince(Description released) {
    List<String> changes = new ArrayList<>();
    if (version < released.version) {
      changes.add(
          String.format(
              "The version has fallen from %s to %s. Keep it with Service.withVersion.",
              released.version, version));
    }
    released.lines.forEach((path, before) -> {
      Line now = lines.get(path);
      if (!before.equals(now) && isParentUnchanged(path, released)) {
        changes.add(path + " " + whyChangeIsForbidden(before, now));
      }
    });
    places.forEach((path, place) -> {
      if (!released.lines.containsKey(path)
          && (place.parent == null || hasSameKind(place.parent, released))) {
        String why = whyAdditionIsForbidden(path, place, released.version);
        if (why != null) {
          changes.add(path + " " + why);
        }
      }
    });
    return changes;
  }

  /** A change is reported only at its outermost place. */
  private boolean isParentUnchanged(String path, Description released) {
    String parent = path.substring(0, Math.max(0, path.lastIndexOf('.')));
    if (released.lines.containsKey(parent)) {
      return hasSameKind(parent, released);
    }
    String request = path.replaceFirst("^result of ", "");
    return request.equals(path) || lines.containsKey(request);
  }

  private boolean hasSameKind(String path, Description released) {
    Line before = released.lines.get(path);
    Line now = lines.get(path);
    return before != null && now != null && before.kind.equals(now.kind);
  }

  private static String whyChangeIsForbidden(Line before, @Nullable Line now) {
    if (now == null) {
      return "was removed or renamed. Keep it. After a rename in Java, keep its stored name with"
          + " @StoredAs.";
    }
    return now.kind.equals(before.kind)
        ? String.format(
            "has changed its @Since from %s to %s. Keep the released one.", before.since, now.since)
        : String.format(
            "has changed from %s to %s. Keep it, and add a new field, command or table.",
            before.kind, now.kind);
  }

  private @Nullable String whyAdditionIsForbidden(String path, Place place, long released) {
    if (place.parent == null && !path.startsWith("command ")) {
      return null;
    } else if (place.isFieldOfKey()) {
      return "is new in the key of a table. Keep the key, and add a new table.";
    } else if ("field".equals(place.noun) && !place.hasEmptyValue) {
      return "is new, and its type has no empty value for existing data. Declare it as an"
          + " Optional.";
    }
    Line line = lines.get(path);
    return line != null && line.since > released
        ? null
        : String.format(
            "is new, and the last release cannot decode it. Mark it with @Since(%s).",
            released + 1);
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder(HEADER + "\nversion " + version + "\n");
    lines.forEach((path, line) -> text.append(path).append(": ").append(line).append('\n'));
    return text.toString();
  }
}
