package io.github.skywalker.examples.journey.script;

import static io.github.skywalker.examples.journey.script.Values.Nil.NIL;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.luaj.vm2.Lua;
import org.luaj.vm2.Prototype;
import org.luaj.vm2.Upvaldesc;

/** One call of a {@link Closure}. Executes its instructions, which are those of Lua 5.2. */
final class Frame {

  private final Run run;
  private final Closure closure;
  private final Prototype prototype;
  private final Object[] arguments;
  private final Object[] registers;

  /** The registers that closures have captured. */
  private final Closure.@Nullable Variable[] shared;

  /**
   * The open results: the values of the last call or "...", for an instruction that takes a
   * variable number of values.
   */
  private Object[] open = Values.NONE;

  private int openRegister;
  private int next;

  /** The target of a tail call. If it is set, this frame returns the arguments for that call. */
  private @Nullable Closure tailCall;

  private Frame(Run run, Closure closure, Object[] arguments) {
    this.run = run;
    this.closure = closure;
    this.prototype = closure.code.prototype();
    this.arguments = arguments;
    this.registers = new Object[prototype.maxstacksize];
    this.shared = new Closure.Variable[prototype.p.length == 0 ? 0 : registers.length];
    Arrays.fill(registers, NIL);
    System.arraycopy(arguments, 0, registers, 0, Math.min(arguments.length, prototype.numparams));
    run.step(1 + registers.length / 8);
  }

  static Object[] call(Run run, Closure closure, Object[] arguments) {
    Object[] values = arguments;
    for (Closure function = closure; function != null; ) {
      Frame frame = new Frame(run, function, values);
      run.enter(frame);
      try {
        values = frame.execute();
      } finally {
        frame.detachFrom(0);
      }
      function = frame.tailCall;
    }
    return values;
  }

  private Object[] execute() {
    Object[] r = registers;
    while (true) {
      run.line = prototype.lineinfo[next];
      run.step(1);
      int instruction = prototype.code[next++];
      int operation = Lua.GET_OPCODE(instruction);
      int a = Lua.GETARG_A(instruction);
      int b = Lua.GETARG_B(instruction);
      int c = Lua.GETARG_C(instruction);
      switch (operation) {
        case Lua.OP_MOVE -> r[a] = r[b];
        case Lua.OP_LOADK -> r[a] = closure.code.constants()[Lua.GETARG_Bx(instruction)];
        case Lua.OP_LOADBOOL -> {
          r[a] = b != 0;
          skipIf(c != 0);
        }
        case Lua.OP_LOADNIL -> Arrays.fill(r, a, a + b + 1, NIL);
        case Lua.OP_GETUPVAL -> r[a] = captured(b);
        case Lua.OP_SETUPVAL -> closure.captured[b].set(r[a]);
        case Lua.OP_GETTABUP -> r[a] = Operators.index(run, captured(b), operand(c));
        case Lua.OP_GETTABLE -> r[a] = Operators.index(run, r[b], operand(c));
        case Lua.OP_SETTABUP -> Operators.assign(run, captured(a), operand(b), operand(c));
        case Lua.OP_SETTABLE -> Operators.assign(run, r[a], operand(b), operand(c));
        case Lua.OP_NEWTABLE -> r[a] = run.newTable(size(b), size(c));
        case Lua.OP_SELF ->
            store(a, 2, Values.several(Operators.index(run, r[b], operand(c)), r[b]));
        case Lua.OP_ADD, Lua.OP_SUB, Lua.OP_MUL, Lua.OP_DIV, Lua.OP_MOD, Lua.OP_POW ->
            r[a] = Operators.arithmetic(run, operation, operand(b), operand(c));
        case Lua.OP_UNM -> r[a] = Operators.arithmetic(run, operation, r[b], r[b]);
        case Lua.OP_NOT -> r[a] = !Values.isTrue(r[b]);
        case Lua.OP_LEN -> r[a] = Operators.length(run, r[b]);
        case Lua.OP_CONCAT -> r[a] = concatenate(b, c);
        case Lua.OP_JMP -> {
          next += Lua.GETARG_sBx(instruction);
          detachFrom(a == 0 ? shared.length : a - 1);
        }
        case Lua.OP_EQ -> skipIf(Operators.equal(run, operand(b), operand(c)) == (a == 0));
        case Lua.OP_LT -> skipIf(Operators.less(run, operand(b), operand(c), false) == (a == 0));
        case Lua.OP_LE -> skipIf(Operators.less(run, operand(b), operand(c), true) == (a == 0));
        case Lua.OP_TEST -> skipIf(Values.isTrue(r[a]) == (c == 0));
        case Lua.OP_TESTSET -> r[a] = skipIf(Values.isTrue(r[b]) == (c == 0)) ? r[a] : r[b];
        case Lua.OP_CALL -> store(a, c - 1, run.call(r[a], load(a + 1, b - 1)));
        case Lua.OP_TAILCALL -> {
          tailCall = r[a] instanceof Closure function ? function : null;
          return tailCall == null ? run.call(r[a], load(a + 1, b - 1)) : load(a + 1, b - 1);
        }
        case Lua.OP_RETURN -> {
          return load(a, b - 1);
        }
        case Lua.OP_FORPREP -> beginLoop(a, Lua.GETARG_sBx(instruction));
        case Lua.OP_FORLOOP -> continueLoop(a, Lua.GETARG_sBx(instruction));
        case Lua.OP_TFORCALL -> store(a + 3, c, run.call(r[a], r[a + 1], r[a + 2]));
        case Lua.OP_TFORLOOP -> {
          r[a] = r[a + 1];
          next += r[a] == NIL ? 0 : Lua.GETARG_sBx(instruction);
        }
        case Lua.OP_SETLIST -> {
          int block = (c == 0 ? prototype.code[next++] : c) - 1;
          ((Table) r[a]).setAll(run, block * Lua.LFIELDS_PER_FLUSH, load(a + 1, b == 0 ? -1 : b));
        }
        case Lua.OP_CLOSURE -> r[a] = capture(Lua.GETARG_Bx(instruction));
        case Lua.OP_VARARG -> store(a, b - 1, extraArguments());
        default -> throw run.overflow("the script is too large");
      }
    }
  }

  /** Reports the values that this call holds. */
  void addTo(LiveMemory memory) {
    memory.add(closure);
    memory.addAll(arguments);
    memory.addAll(registers);
    memory.addAll(open);
  }

  /** Decodes the size of a table constructor, which has three bits and an exponent. */
  private static int size(int encoded) {
    return encoded < 8 ? encoded : (8 + (encoded & 7)) << ((encoded >> 3) - 1);
  }

  private Object operand(int index) {
    return Lua.ISK(index) ? closure.code.constants()[Lua.INDEXK(index)] : registers[index];
  }

  private Object captured(int index) {
    return closure.captured[index].get();
  }

  private boolean skipIf(boolean condition) {
    next += condition ? 1 : 0;
    return condition;
  }

  private Object[] extraArguments() {
    run.step(arguments.length / 4);
    return Arrays.copyOfRange(
        arguments, Math.min(prototype.numparams, arguments.length), arguments.length);
  }

  /**
   * Returns {@code count} registers, starting at {@code first}. With the count -1, returns the
   * registers up to the open results, followed by these results.
   */
  private Object[] load(int first, int count) {
    if (count >= 0) {
      return Arrays.copyOfRange(registers, first, first + count);
    }
    if (open.length > Run.MAX_VALUES) {
      throw run.overflow("stack overflow");
    }
    Object[] values = Arrays.copyOfRange(registers, first, openRegister + open.length);
    System.arraycopy(open, 0, values, openRegister - first, open.length);
    return values;
  }

  /**
   * Stores values in {@code count} registers, starting at {@code first}. With the count -1, the
   * values are only kept as the open results.
   */
  private void store(int first, int count, Object[] values) {
    open = values;
    openRegister = first;
    for (int i = 0; i < count; i++) {
      registers[first + i] = Values.at(values, i);
    }
  }

  private Object concatenate(int first, int last) {
    Object result = registers[last];
    for (int i = last - 1; i >= first; i--) {
      result = Operators.concatenate(run, registers[i], result);
    }
    return result;
  }

  private void beginLoop(int base, int jump) {
    double start = loopNumber(base, "initial value");
    loopNumber(base + 1, "limit");
    registers[base] = start - loopNumber(base + 2, "step");
    next += jump;
  }

  private double loopNumber(int register, String role) {
    Double number = Values.number(run, registers[register]);
    if (number == null) {
      throw run.error("'for' " + role + " must be a number");
    }
    registers[register] = number;
    return number;
  }

  private void continueLoop(int base, int jump) {
    double step = (Double) registers[base + 2];
    double limit = (Double) registers[base + 1];
    double counter = (Double) registers[base] + step;
    if (step > 0 ? counter <= limit : counter >= limit) {
      registers[base] = counter;
      registers[base + 3] = registers[base];
      next += jump;
    }
  }

  private Closure capture(int function) {
    Bytecode code = closure.code.functions().get(function);
    Upvaldesc[] wanted = code.prototype().upvalues;
    run.allocate(Closure.bytes(wanted.length));
    Closure.Variable[] variables = new Closure.Variable[wanted.length];
    Arrays.setAll(
        variables, i -> wanted[i].instack ? share(wanted[i].idx) : closure.captured[wanted[i].idx]);
    return new Closure(code, variables);
  }

  private Closure.Variable share(int register) {
    Closure.Variable variable = shared[register];
    if (variable == null) {
      variable = new Closure.Variable(registers, register);
      shared[register] = variable;
    }
    return variable;
  }

  private void detachFrom(int first) {
    for (int i = first; i < shared.length; i++) {
      Closure.Variable variable = shared[i];
      if (variable != null) {
        variable.detach();
        shared[i] = null;
      }
    }
  }
}
