package io.github.skywalker.examples.journey.script;

import com.google.common.hash.Hashing;
import java.util.HexFormat;
import java.util.Random;
import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleUnaryOperator;
import java.util.function.IntBinaryOperator;

/**
 * The libraries {@code math} and {@code bit}. They use {@link StrictMath}, whose results are the
 * same on all processors.
 */
final class MathLibrary {

  private MathLibrary() {}

  static Table create() {
    Table table = new Table();
    table.constant("pi", Math.PI);
    table.constant("huge", Double.POSITIVE_INFINITY);
    unary(table, "abs", Math::abs);
    unary(table, "floor", Math::floor);
    unary(table, "ceil", Math::ceil);
    unary(table, "sqrt", StrictMath::sqrt);
    unary(table, "exp", StrictMath::exp);
    unary(table, "log", StrictMath::log);
    unary(table, "log10", StrictMath::log10);
    unary(table, "sin", StrictMath::sin);
    unary(table, "cos", StrictMath::cos);
    unary(table, "tan", StrictMath::tan);
    unary(table, "asin", StrictMath::asin);
    unary(table, "acos", StrictMath::acos);
    unary(table, "atan", StrictMath::atan);
    unary(table, "sinh", StrictMath::sinh);
    unary(table, "cosh", StrictMath::cosh);
    unary(table, "tanh", StrictMath::tanh);
    unary(table, "deg", x -> x / (Math.PI / 180));
    unary(table, "rad", x -> x * (Math.PI / 180));
    table.define("atan2", in -> StrictMath.atan2(in.number(0), in.number(1)));
    table.define("pow", in -> StrictMath.pow(in.number(0), in.number(1)));
    table.define("fmod", in -> in.number(0) % in.number(1));
    table.define("mod", in -> in.number(0) % in.number(1));
    table.define("ldexp", in -> StrictMath.scalb(in.number(0), in.integer(1)));
    table.define("frexp", in -> mantissaAndExponent(in.number(0)));
    table.define("modf", in -> wholeAndFraction(in.number(0)));
    table.define("min", in -> fold(in, (a, b) -> b < a ? b : a));
    table.define("max", in -> fold(in, (a, b) -> b > a ? b : a));
    table.define("random", MathLibrary::random);
    table.define("randomseed", MathLibrary::seed);
    return table;
  }

  static Table createBit() {
    Table table = new Table();
    table.define("tobit", in -> (double) bits(in.number(0)));
    table.define("bnot", in -> (double) ~bits(in.number(0)));
    table.define("bswap", in -> (double) Integer.reverseBytes(bits(in.number(0))));
    table.define("tohex", MathLibrary::hexadecimal);
    bitwise(table, "band", (a, b) -> a & b);
    bitwise(table, "bor", (a, b) -> a | b);
    bitwise(table, "bxor", (a, b) -> a ^ b);
    bitwise(table, "lshift", (a, b) -> a << b);
    bitwise(table, "rshift", (a, b) -> a >>> b);
    bitwise(table, "arshift", (a, b) -> a >> b);
    bitwise(table, "rol", Integer::rotateLeft);
    bitwise(table, "ror", Integer::rotateRight);
    return table;
  }

  private static void unary(Table table, String name, DoubleUnaryOperator function) {
    table.define(name, in -> function.applyAsDouble(in.number(0)));
  }

  private static void bitwise(Table table, String name, IntBinaryOperator operator) {
    table.define(
        name, in -> (double) bits(fold(in, (a, b) -> operator.applyAsInt(bits(a), bits(b)))));
  }

  private static int bits(double number) {
    return (int) Values.toLong(Math.rint(number));
  }

  private static double fold(Arguments in, DoubleBinaryOperator operator) {
    double result = in.number(0);
    for (int i = 1; i < in.size(); i++) {
      result = operator.applyAsDouble(result, in.number(i));
    }
    return result;
  }

  private static Object hexadecimal(Arguments in) {
    long digits = in.integer(1, 8);
    HexFormat format = digits < 0 ? HexFormat.of().withUpperCase() : HexFormat.of();
    return in.run()
        .string(format.toHexDigits(bits(in.number(0)), (int) Math.min(8, Math.abs(digits))));
  }

  private static Object wholeAndFraction(double number) {
    double fraction = Double.isInfinite(number) ? 0 : number % 1;
    return Values.several(number - fraction, fraction);
  }

  private static Object mantissaAndExponent(double number) {
    int scale = Math.abs(number) < Double.MIN_NORMAL ? 64 : 0;
    int exponent =
        number == 0 || !Double.isFinite(number)
            ? 0
            : Math.getExponent(Math.scalb(number, scale)) + 1 - scale;
    return Values.several(Math.scalb(number, -exponent), (double) exponent);
  }

  private static Object random(Arguments in) {
    Random seeded = in.run().seeded;
    double fraction = (seeded == null ? in.run().host.random() : seeded).nextDouble();
    if (in.size() == 0) {
      return fraction;
    }
    double low = in.size() == 1 ? 1 : in.integer(0);
    double high = in.integer(in.size() - 1);
    in.check(low <= high, in.size() - 1, "interval is empty");
    return low + Math.floor(fraction * (high - low + 1));
  }

  private static Object seed(Arguments in) {
    in.run().seeded = new Random(Hashing.murmur3_128().hashLong((long) in.number(0)).asLong());
    return Values.NONE;
  }
}
