package io.github.skywalker.examples.journey.store;

import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Generates scripts whose results depend on the details of Lua: the places of keys in tables, the
 * order of equal elements, formats, patterns, and the code of the compiler.
 */
final class ScriptGenerator {

  private static final Pattern CHOICE = Pattern.compile("@[A-Z]");

  /** An exponent with ten or more digits, which the manual lists as a difference from Redis. */
  private static final Pattern LONG_EXPONENT = Pattern.compile("(\\de\\d{9})\\d+");

  private static final List<String> TABLE_STEPS =
      List.of(
          "t[@K] = @I",
          "t[@I] = @I",
          "t[@I] = @I",
          "t[@K] = nil",
          "t[@I] = nil",
          "t[#t + 1] = @I",
          "table.insert(t, @I)",
          "table.insert(t, @I, @I)",
          "table.remove(t)",
          "table.remove(t, @I)",
          "for i = @I, @I do t[i] = i end",
          "for i = @I, @I, -1 do t[i] = nil end",
          "for i = 1, @I do t['f' .. i * @I] = i end",
          "for k, v in pairs(t) do if v % 3 == 0 then t[k] = nil end end",
          "t = {@N, @N, @N, [@K] = 1, @N, x = @N}",
          "t = {unpack(t, 1, @I)}",
          "t = (function(...) arg.n = nil return arg end)(unpack(t, 1, @I))",
          "t = cmsgpack.unpack(cmsgpack.pack(t))",
          "r[#r + 1] = #t",
          "r[#r + 1] = cmsgpack.pack(t)");

  private static final List<String> CALLS =
      List.of(
          "string.format, '%@Ic', @I",
          "string.format, '%@F', @V",
          "string.find, @T, @P",
          "string.find, @T, @P, @I - 9",
          "string.match, @T, @P",
          "string.gsub, @T, @P, @T",
          "function() local n = {} for a in (@T):gfind(@P) do n[#n + 1] = a end return #n, n[1]"
              + " end",
          "string.sub, @T, @I - 9, @I - 9",
          "string.byte, @T, @I - 9, @I - 9",
          "tonumber, @D",
          "tonumber, @D, @I + 2",
          "cjson.decode, @D",
          "function() return cjson.encode(cjson.decode('{\"a\":' .. @D .. ',\"bc\":[],\"d\":1}'))"
              + " end",
          "bit.tobit, @V",
          "bit.tohex, @V",
          "math.floor, @V",
          "math.modf, @V",
          "cmsgpack.pack, @V",
          "struct.pack, '>i', -1@I * 1e8",
          "function() math.randomseed(@I) return math.random(), math.random(9), math.random(5, 1e6)"
              + " end",
          "function() local t = {} for i = 1, @I * 3 do t[i] = i end"
              + " table.sort(t, function(a, b) return a * @I % 7 < b * 3 % 7 end)"
              + " return table.concat(t, ' ') end",
          "function() local a, b, c = @I, @I, @I @S @S @S return a, b, c end");

  private static final List<String> STATEMENTS =
      List.of(
          "a = @E",
          "b, c = @E, @E",
          "if @C then @S elseif @C then @S else @S end",
          "for i = 1, 3 do local a = a + i @S if @C then break end b = b + a end",
          "local n = 0 repeat n = n + 1 local d = @E local f = function() return d end do @S end"
              + " until n > 2 or f() > 5",
          "local g for _, v in ipairs({@E, @E}) do g = g or function() return v end"
              + " if @C then break end end c = g()",
          "do local function f(...) @S return ... end a, b = f(@E, @E) end");

  private static final List<String> EXPRESSIONS =
      List.of(
          "a",
          "b",
          "c",
          "@I",
          "a",
          "b",
          "@I",
          "(@E + @E)",
          "@E * @I",
          "(@E - @E) % 7",
          "#{@E}",
          "(@C and @E or @E)",
          "(@C and @C and @I or nil or @E)");

  private static final List<String> CONDITIONS =
      List.of(
          "@E < @E",
          "@E >= @E",
          "@E ~= @E",
          "@E == @I",
          "not (@C)",
          "(@C or @C)",
          "(@C and @C)",
          "nil",
          "true",
          "@I",
          "(@C) == (@C)");

  private final Random random;

  ScriptGenerator(long seed) {
    random = new Random(seed);
  }

  String next() {
    String script = any();
    return LONG_EXPONENT.matcher(script).replaceAll("$1");
  }

  private String any() {
    return expand(
        random.nextBoolean()
            ? "local t, r = {}, {} "
                + repeat(40, () -> one(TABLE_STEPS) + " ")
                + "return {r, #t, cmsgpack.pack(t)}"
            : "local r = {pcall("
                + one(CALLS)
                + ")} for i = 2, #r do r[i] = r[i] ~= r[i] and 'nan' or tostring(r[i]) end"
                + " return r[1] and r");
  }

  private String expand(String template) {
    return expand(template, 0);
  }

  private String expand(String template, int depth) {
    return CHOICE
        .matcher(template)
        .replaceAll(found ->
            Matcher.quoteReplacement(expand(choose(found.group().charAt(1), depth), depth + 1)));
  }

  private String choose(char kind, int depth) {
    return switch (kind) {
      case 'I' -> "" + random.nextInt(20);
      case 'N' -> one("nil", "@I", "@I");
      case 'K' ->
          one("'k@I'", "('long'):rep(@I) .. @I", "@I.5", "-1@I", "true", "false", "1e9 + @I");
      case 'V' -> one("0", "@I", "-1@I.5", "2^@I@I", "-2^6@I", "1e-@I", "1/0", "2^63 + 4096", "@T");
      case 'F' ->
          one("", "", "-", "+", "0", " ")
              + one("", "@I")
              + one("", ".0", ".@I")
              + one("d", "i", "u", "s", "q", "x", "X", "o", "e", "f", "g", "G");
      case 'T' -> "'" + repeat(6, () -> one("a", "b", "^", "(", ")", "%", "1", " ", "\\0")) + "'";
      case 'P' ->
          "'"
              + repeat(
                  4,
                  () ->
                      one(
                          "a", "b*", ".-", "^", "$", "(.)", "()", "%1", "%z", "[^a]+", "%b()",
                          "%f[%w]", "%s?", "\\0"))
              + "'";
      case 'D' ->
          "'"
              + repeat(
                  3,
                  () ->
                      one(
                          "1",
                          "@I",
                          "0x",
                          "-",
                          "+",
                          ".",
                          "e",
                          "f",
                          " ",
                          "\\1",
                          "\\0",
                          "\\v",
                          "nan",
                          "Inf",
                          "99999999999999999999"))
              + "'";
      case 'S' -> depth > 2 ? "c = c + 1" : one(STATEMENTS);
      case 'E' -> depth > 5 ? "a" : one(EXPRESSIONS);
      case 'C' -> depth > 5 ? "a < b" : one(CONDITIONS);
      default -> throw new IllegalArgumentException("@" + kind);
    };
  }

  private String repeat(int most, Supplier<String> part) {
    StringBuilder all = new StringBuilder();
    for (int left = 1 + random.nextInt(most); left > 0; left--) {
      all.append(part.get());
    }
    return all.toString();
  }

  private String one(String... choices) {
    return one(List.of(choices));
  }

  private String one(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
