package io.github.skywalker.examples.journey.script;

import com.google.common.base.Strings;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** One conversion of {@code string.format}. The precision is -1 if the format has none. */
record StringFormat(String flags, int width, int precision, char kind) {

  private static final Pattern CONVERSION =
      Pattern.compile("(?s)%([-+ #0]{0,5})(\\d{0,2})(?:\\.(\\d{0,2}))?(.?)");

  static Object format(Arguments in) {
    String format = in.text(0);
    StringBuilder result = new StringBuilder();
    Matcher found = CONVERSION.matcher(format);
    int copied = 0;
    int argument = 0;
    while (found.find()) {
      in.run().step(20);
      in.run().weigh(Steps.CONVERSION);
      in.run().append(result, format.substring(copied, found.start()));
      in.run().append(result, found.group().equals("%%") ? "%" : of(found).convert(in, ++argument));
      copied = found.end();
    }
    in.run().append(result, format.substring(copied));
    return in.run().string(result);
  }

  private static StringFormat of(Matcher found) {
    return new StringFormat(
        found.group(1),
        Integer.parseInt("0" + found.group(2)),
        found.group(3) == null ? -1 : Integer.parseInt("0" + found.group(3)),
        (found.group(4) + " ").charAt(0));
  }

  private String convert(Arguments in, int index) {
    boolean isV0 = in.run().isV0;
    return switch (kind) {
      case 'c' -> {
        String padded = pad(String.valueOf((char) (in.integer(index) & 0xff)));
        yield isV0 ? padded : Values.beforeZero(padded);
      }
      case 's' -> {
        String text = shorten(in.text(index));
        // Lua passes only short strings to C, where a zero byte ends them.
        boolean isWhole = isV0 || (precision < 0 && text.length() >= 100);
        yield pad(isWhole ? text : Values.beforeZero(text));
      }
      case 'q' -> quote(in.run(), in.text(index));
      case 'd', 'i', 'u', 'o', 'x' -> integer(in.number(index), isV0);
      case 'X' -> integer(in.number(index), isV0).toUpperCase(Locale.ROOT);
      case 'e', 'f', 'g' -> decimal(in.run(), in.number(index));
      case 'E', 'G' -> decimal(in.run(), in.number(index)).toUpperCase(Locale.ROOT);
      default -> throw in.run().error("invalid option '%" + kind + "' to 'format'");
    };
  }

  private String shorten(String text) {
    return precision < 0 ? text : text.substring(0, Math.min(precision, text.length()));
  }

  private static String quote(Run run, String text) {
    run.allocate(8L * text.length());
    return '"'
        + text.replace("\\", "\\\\")
            .replace("\"", "\\\"")
            .replace("\n", "\\\n")
            .replace("\r", "\\r")
            .replace("\0", "\\000")
        + '"';
  }

  private String integer(double number, boolean isV0) {
    boolean isSigned = kind == 'd' || kind == 'i';
    long value =
        isV0 || isSigned || number < 0x1p63
            ? Values.toLong(number)
            : Values.toLong(number - 0x1p63) ^ Long.MIN_VALUE;
    int base = isSigned || kind == 'u' ? 10 : kind == 'o' ? 8 : 16;
    String digits = Long.toUnsignedString(isSigned && value < 0 ? -value : value, base);
    String prefix = isSigned ? sign(value < 0) : "";
    if (flags.contains("#") && base != 10 && value != 0) {
      prefix = base == 8 ? "0" : "0x";
    }
    if (!isV0 && value == 0 && precision == 0 && !(base == 8 && flags.contains("#"))) {
      digits = "";
    } else if (!isV0 && prefix.equals("0") && digits.length() < precision) {
      prefix = "";
    }
    return number(prefix, Strings.padStart(digits, precision, '0'), precision < 0);
  }

  private String decimal(Run run, double value) {
    if (flags.contains("#") && !run.isV0) {
      throw new ScriptError("journey does not support the flag # of %" + kind, true);
    }
    int digits = precision < 0 ? 6 : precision;
    String text = Values.format(run, Math.abs(value), Math.max(1, digits));
    if (Double.isFinite(value) && kind == 'f') {
      text = new BigDecimal(value).abs().setScale(digits, RoundingMode.HALF_EVEN).toPlainString();
    } else if (Double.isFinite(value) && (kind == 'e' || kind == 'E')) {
      BigDecimal rounded =
          new BigDecimal(value).abs().round(new MathContext(digits + 1, RoundingMode.HALF_EVEN));
      int exponent = rounded.precision() - rounded.scale() - 1;
      text =
          rounded
                  .scaleByPowerOfTen(-exponent)
                  .setScale(digits, RoundingMode.HALF_EVEN)
                  .toPlainString()
              + String.format(Locale.ROOT, "e%+03d", exponent);
    }
    return number(sign(Double.compare(value, 0) < 0), text, Double.isFinite(value));
  }

  private String sign(boolean isNegative) {
    return isNegative ? "-" : flags.contains("+") ? "+" : flags.contains(" ") ? " " : "";
  }

  private String number(String prefix, String digits, boolean allowsZeros) {
    boolean hasZeros = allowsZeros && flags.contains("0") && !flags.contains("-");
    return pad(prefix + Strings.padStart(digits, hasZeros ? width - prefix.length() : 0, '0'));
  }

  private String pad(String text) {
    return flags.contains("-")
        ? Strings.padEnd(text, width, ' ')
        : Strings.padStart(text, width, ' ');
  }
}
