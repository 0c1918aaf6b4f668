package io.github.skywalker.examples.journey.script;

import static io.github.skywalker.examples.journey.script.Values.Nil.NIL;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Prototype;
import org.luaj.vm2.compiler.LuaC;
import org.luaj.vm2.lib.MathLib;

/** A compiled function, with its constants and the functions in it. Immutable. */
record Bytecode(Prototype prototype, Object[] constants, List<Bytecode> functions) {

  static {
    // The compiler folds powers of constants through this object. Without it, the compiler would
    // only approximate them.
    MathLib.MATHLIB =
        new MathLib() {
          @Override
          public double dpow_lib(double base, double exponent) {
            return StrictMath.pow(base, exponent);
          }
        };
  }

  /**
   * Compiles source text. Precompiled chunks are not accepted.
   *
   * @throws IllegalArgumentException if the text is not valid Lua
   */
  static Bytecode compile(byte[] source) {
    try {
      return of(LuaC.instance.compile(new ByteArrayInputStream(source), "=" + Script.NAME));
    } catch (LuaError invalid) {
      throw new IllegalArgumentException(invalid.getMessage(), invalid);
    } catch (IOException | RuntimeException | StackOverflowError invalid) {
      // Only an assignment to thousands of variables overflows the stack, and such a script is
      // invalid anyway.
      throw new IllegalArgumentException(
          Script.NAME + ": the script is malformed or too complex", invalid);
    }
  }

  private static Bytecode of(Prototype prototype) {
    return new Bytecode(
        prototype,
        Arrays.stream(prototype.k).map(Bytecode::constant).toArray(),
        Arrays.stream(prototype.p).map(Bytecode::of).toList());
  }

  private static Object constant(LuaValue value) {
    if (value instanceof LuaString text) {
      return new String(text.m_bytes, text.m_offset, text.m_length, ISO_8859_1);
    }
    return switch (value.type()) {
      case LuaValue.TNUMBER -> value.todouble();
      case LuaValue.TBOOLEAN -> value.toboolean();
      default -> NIL;
    };
  }
}
