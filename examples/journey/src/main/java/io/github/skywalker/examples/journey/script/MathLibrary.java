package io.github.skywalker.examples.journey.script;

import com.google.common.hash.Hashing;
import java.util.HexFormat;
import java.util.Random;
import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleSupplier;
import java.util.function.DoubleToIntFunction;
import java.util.function.DoubleUnaryOperator;
import java.util.function.IntBinaryOperator;
import java.util.function.ToDoubleFunction;

/**
 * The libraries {@code math} and {@code bit}. They use {@link StrictMath}, whose results are the
 * same on all processors.
 */
final class MathLibrary {

  private MathLibrary() {}

  static Table create(boolean isV0) {
    OrderedTable table = new OrderedTable();
    table.constant("pi", Math.PI);
    table.constant("huge", Double.POSITIVE_INFINITY);
    unary(table, "abs", Math::abs);
    unary(table, "floor", Math::floor);
    unary(table, "ceil", Math::ceil);
    unary(table, "sqrt", StrictMath::sqrt);
    slow(table, "exp", in -> StrictMath.exp(in.number(0)));
    slow(table, "log", in -> StrictMath.log(in.number(0)));
    slow(table, "log10", in -> StrictMath.log10(in.number(0)));
    slow(table, "sin", in -> StrictMath.sin(in.number(0)));
    slow(table, "cos", in -> StrictMath.cos(in.number(0)));
    slow(table, "tan", in -> StrictMath.tan(in.number(0)));
    slow(table, "asin", in -> StrictMath.asin(in.number(0)));
    slow(table, "acos", in -> StrictMath.acos(in.number(0)));
    slow(table, "atan", in -> StrictMath.atan(in.number(0)));
    slow(table, "sinh", in -> StrictMath.sinh(in.number(0)));
    slow(table, "cosh", in -> StrictMath.cosh(in.number(0)));
    slow(table, "tanh", in -> StrictMath.tanh(in.number(0)));
    unary(table, "deg", x -> x / (Math.PI / 180));
    unary(table, "rad", x -> x * (Math.PI / 180));
    slow(table, "atan2", in -> StrictMath.atan2(in.number(0), in.number(1)));
    slow(table, "pow", in -> StrictMath.pow(in.number(0), in.number(1)));
    slow(table, "fmod", in -> in.number(0) % in.number(1));
    slow(table, "mod", in -> in.number(0) % in.number(1));
    table.define("ldexp", in -> StrictMath.scalb(in.number(0), in.integer(1)));
    table.define("frexp", in -> mantissaAndExponent(in.number(0)));
    table.define("modf", in -> wholeAndFraction(in.number(0)));
    table.define("min", in -> fold(in, (a, b) -> b < a ? b : a));
    table.define("max", in -> fold(in, (a, b) -> b > a ? b : a));
    table.define("random", MathLibrary::random);
    table.define("randomseed", isV0 ? MathLibrary::seedV0 : MathLibrary::seed);
    return table;
  }

  static Table createBit(boolean isV0) {
    DoubleToIntFunction bits =
        isV0 ? number -> (int) Values.toLong(Math.rint(number)) : MathLibrary::lowBits;
    OrderedTable table = new OrderedTable();
    table.define("tobit", in -> (double) bits.applyAsInt(in.number(0)));
    table.define("bnot", in -> (double) ~bits.applyAsInt(in.number(0)));
    table.define("bswap", in -> (double) Integer.reverseBytes(bits.applyAsInt(in.number(0))));
    table.define("tohex", in -> hexadecimal(in, bits));
    bitwise(table, "band", bits, (a, b) -> a & b);
    bitwise(table, "bor", bits, (a, b) -> a | b);
    bitwise(table, "bxor", bits, (a, b) -> a ^ b);
    bitwise(table, "lshift", bits, (a, b) -> a << b);
    bitwise(table, "rshift", bits, (a, b) -> a >>> b);
    bitwise(table, "arshift", bits, (a, b) -> a >> b);
    bitwise(table, "rol", bits, Integer::rotateLeft);
    bitwise(table, "ror", bits, Integer::rotateRight);
    return table;
  }

  private static void unary(OrderedTable table, String name, DoubleUnaryOperator function) {
    table.define(name, in -> function.applyAsDouble(in.number(0)));
  }

  private static void slow(OrderedTable table, String name, ToDoubleFunction<Arguments> function) {
    table.define(
        name,
        in -> {
          in.run().weigh(Steps.SLOW_MATH);
          return function.applyAsDouble(in);
        });
  }

  private static void bitwise(
      OrderedTable table, String name, DoubleToIntFunction bits, IntBinaryOperator operator) {
    DoubleBinaryOperator combined =
        (a, b) -> operator.applyAsInt(bits.applyAsInt(a), bits.applyAsInt(b));
    table.define(name, in -> (double) bits.applyAsInt(fold(in, combined)));
  }

  /** Rounds a number as Redis does: the sum has the integer in the low bits of its mantissa. */
  private static int lowBits(double number) {
    return (int) Double.doubleToLongBits(number + 0x1.8p52);
  }

  private static double fold(Arguments in, DoubleBinaryOperator operator) {
    double result = in.number(0);
    for (int i = 1; i < in.size(); i++) {
      result = operator.applyAsDouble(result, in.number(i));
    }
    return result;
  }

  private static Object hexadecimal(Arguments in, DoubleToIntFunction bits) {
    long digits = in.integer(1, 8);
    HexFormat format = digits < 0 ? HexFormat.of().withUpperCase() : HexFormat.of();
    return in.run()
        .string(
            format.toHexDigits(bits.applyAsInt(in.number(0)), (int) Math.min(8, Math.abs(digits))));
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
    DoubleSupplier seeded = in.run().seeded;
    double fraction = seeded == null ? in.run().host.random().nextDouble() : seeded.getAsDouble();
    if (in.size() == 0) {
      return fraction;
    }
    double low = in.size() == 1 ? 1 : in.integer(0);
    double high = in.integer(in.size() - 1);
    in.check(low <= high, in.size() - 1, "interval is empty");
    return low + Math.floor(fraction * (high - low + 1));
  }

  /** Starts the sequence of Redis, which is that of {@code lrand48} in C. */
  private static Object seed(Arguments in) {
    // Random has the formula of lrand48, and combines its seed with this multiplier.
    Random generator = new Random(((Values.toLong(in.number(0)) << 16) | 0x330E) ^ 0x5DEECE66DL);
    in.run().seeded =
        () -> ((generator.nextInt() >>> 1) % Integer.MAX_VALUE) / (double) Integer.MAX_VALUE;
    return Values.NONE;
  }

  private static Object seedV0(Arguments in) {
    in.run().seeded =
        new Random(Hashing.murmur3_128().hashLong((long) in.number(0)).asLong())::nextDouble;
    return Values.NONE;
  }
}
