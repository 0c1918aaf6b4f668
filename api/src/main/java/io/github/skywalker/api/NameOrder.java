package io.github.skywalker.api;

/** See {@link Layout#NAME_ORDER}. Only equal names compare as equal. */
final class NameOrder {
  private NameOrder() {}

  /** Compares characters, except that the shorter of two runs of digits comes first. */
  static int compare(String one, String other) {
    int common = Math.min(one.length(), other.length());
    for (int i = 0; i < common; i++) {
      char first = one.charAt(i);
      char second = other.charAt(i);
      if (first != second) {
        boolean isInNumber =
            (i > 0 && isDigit(one.charAt(i - 1))) || (isDigit(first) && isDigit(second));
        int byLength = isInNumber ? endOfDigits(one, i) - endOfDigits(other, i) : 0;
        return byLength != 0 ? byLength : first - second;
      }
    }
    return one.length() - other.length();
  }

  private static int endOfDigits(String name, int from) {
    int end = from;
    while (end < name.length() && isDigit(name.charAt(end))) {
      end++;
    }
    return end;
  }

  private static boolean isDigit(char character) {
    return character >= '0' && character <= '9';
  }
}
