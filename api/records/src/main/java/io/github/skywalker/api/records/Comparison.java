package io.github.skywalker.api.records;

import io.github.skywalker.api.records.Description.Line;
import io.github.skywalker.api.records.Description.Place;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the changes of types that data or programs of an earlier release cannot follow. The nodes
 * and the test kit both use it.
 *
 * @param own the types of the running release, in the version of {@code released}
 */
record Comparison(Description own, Description released) {
  /** A release can add these without a version, so the release before it must be able to return. */
  private static final Pattern OPTIONAL =
      Pattern.compile("(shard key of )?query [^.]+|refusal [^.]+|event");

  private static final String KEY = "key of ";

  /** Returns one sentence for each change, with its place and its remedy. */
  List<String> forbiddenChanges() {
    List<String> changes = new ArrayList<>();
    released.lines.forEach((path, before) -> {
      Line now = own.lines.get(path);
      if (now == null && isParentUnchanged(path) && !OPTIONAL.matcher(path).matches()) {
        changes.add(whyRemovalIsForbidden(path));
      } else if (now != null && !before.equals(now) && isParentUnchanged(path)) {
        changes.add(path + " " + whyChangeIsForbidden(path, before, now));
      }
    });
    own.places.forEach((path, place) -> {
      if (!released.lines.containsKey(path)
          && (place.parent() == null || hasSameKind(place.parent()))) {
        String why = whyAdditionIsForbidden(path, place);
        if (why != null) {
          changes.add(why);
        }
      }
    });
    return changes;
  }

  /** A change is reported only at its outermost place. */
  private boolean isParentUnchanged(String path) {
    String parent = path.substring(0, Math.max(0, path.lastIndexOf('.')));
    if (released.lines.containsKey(parent)) {
      return hasSameKind(parent);
    }
    if (path.startsWith(ShardKey.LINE_OF_REQUEST) && !own.lines.containsKey(ShardKey.LINE)) {
      return false;
    }
    String owner = path.replaceFirst("^(result|shard key) of ", "").replaceFirst("^row of ", KEY);
    return owner.equals(path) || own.lines.containsKey(owner);
  }

  private boolean hasSameKind(String path) {
    Line before = released.lines.get(path);
    Line now = own.lines.get(path);
    return before != null && now != null && before.kind().equals(now.kind());
  }

  private static boolean isTable(String path) {
    return path.startsWith(KEY) && path.endsWith("\"");
  }

  private static boolean isIndex(String path) {
    return path.startsWith(KEY + "index ") || path.startsWith(KEY + "unique index ");
  }

  private long next() {
    return released.version + 1;
  }

  private String whyRemovalIsForbidden(String path) {
    if (path.startsWith(ShardKey.LINE)) {
      return "The " + path + " was removed. Keep it.";
    } else if (isTable(path) && isIndex(path)) {
      return String.format(
          "The %s was removed or changed. Keep its declaration, and add removedIn(%s).",
          path.substring(KEY.length()), next());
    } else if (isTable(path)) {
      return String.format(
          "%s was removed or renamed. Keep its declaration, and add removedIn(%s) or renamed(%<s,"
              + " …) to its TableHistory.",
          path.substring(KEY.length()), next());
    }
    return path
        + " was removed or renamed. Keep it. After a rename in Java or by an obfuscator, keep its"
        + " stored name with @StoredAs."
        + (path.startsWith("row of ")
            ? " Mark an unused field with @Removed(" + next() + ")."
            : "");
  }

  private String whyChangeIsForbidden(String path, Line before, Line now) {
    if (path.startsWith(ShardKey.LINE)) {
      return String.format(
          "has changed from \"%s\" to \"%s\". Keep the released one.", before, now);
    } else if (isIndex(path) && !now.kind().equals(before.kind())) {
      return String.format(
          "has changed from %s to %s. Keep it with removedIn(%s), and add another index.",
          before.kind(), now.kind(), next());
    } else if (!now.kind().equals(before.kind())) {
      return String.format(
          "has changed from %s to %s. Keep it, and %s. Mark a wider number with @Widened.",
          before.kind(),
          now.kind(),
          path.startsWith(KEY) || path.startsWith("row of ")
              ? "convert the table with a TableHistory in version " + next()
              : "add a new field or request");
    } else if (now.since() != before.since()) {
      return String.format(
          "has changed its @Since from %s to %s. Keep the released one.",
          before.since(), now.since());
    }
    return before.until() == 0
        ? String.format(
            "is removed or converted in version %s, which is released. Use version %s.",
            now.until(), next())
        : String.format(
            "was removed or converted in version %s. Keep that declaration.", before.until());
  }

  private @Nullable String whyKeyIsTooEarly(String path) {
    if (path.equals(ShardKey.LINE)) {
      return String.format(
          "The shard key is new, and the last release does not check it. Declare it with version"
              + " %s, as in withKey(name, %<s).",
          next());
    }
    String request = path.substring(ShardKey.LINE_OF_REQUEST.length());
    return request.startsWith("command ")
            && released.lines.containsKey(request)
            && released.lines.containsKey(ShardKey.LINE)
        ? String.format(
            "The %s is new, and the last release does not check it. Add a new field or command with"
                + " @Since(%s).",
            path, next())
        : null;
  }

  private @Nullable String whyAdditionIsForbidden(String path, Place place) {
    if (path.startsWith(ShardKey.LINE)) {
      return place.since() > released.version ? null : whyKeyIsTooEarly(path);
    } else if (place.parent() == null && !path.startsWith("command ") && !isTable(path)) {
      return null;
    } else if (place.isFieldOfKey() && isIndex(path)) {
      return path + " is new in an index. Keep that with removedIn, and add another index.";
    } else if (place.isFieldOfKey()) {
      return path + " is new in the key of a table. Convert the keys with a TableHistory.";
    } else if ("field".equals(place.noun()) && !place.hasEmptyValue()) {
      return path
          + " is new, and its type has no empty value for existing data. Give it a @Default, or"
          + " declare it as an Optional.";
    } else if (place.since() > released.version) {
      return null;
    } else if (isTable(path) && isIndex(path)) {
      return String.format(
          "The %s is new, and the last release lacks it. Declare it with addedIn(%s).",
          path.substring(KEY.length()), next());
    }
    return isTable(path)
        ? String.format(
            "%s is new, and the last release lacks it. Declare it with a TableHistory that has"
                + " version %s, as in addedIn(%<s).",
            path.substring(KEY.length()), next())
        : String.format(
            "%s is new, and the last release cannot decode it. Mark it with @Since(%s).",
            path, next());
  }
}
