// Makes each method with the annotation NotInlined too long to be inlined, by unreachable code at its end.
// The modules of the library run this script after they are compiled. A second run changes nothing.

import java.nio.charset.StandardCharsets
import java.nio.file.Files
import java.nio.file.Path
import java.util.stream.Stream
import org.objectweb.asm.AnnotationVisitor
import org.objectweb.asm.ClassReader
import org.objectweb.asm.ClassVisitor
import org.objectweb.asm.ClassWriter
import org.objectweb.asm.Label
import org.objectweb.asm.MethodVisitor
import org.objectweb.asm.Opcodes

/** Pads one method, if it is marked. */
@groovy.transform.CompileStatic
class MethodPadding extends MethodVisitor {
  static final String ANNOTATION = 'Lio/github/skywalker/util/NotInlined;'

  /** The default of -XX:FreqInlineSize. */
  private static final int MAX_INLINED_BYTES = 325

  private boolean isMarked

  MethodPadding(MethodVisitor next) {
    super(Opcodes.ASM9, next)
  }

  @Override
  AnnotationVisitor visitAnnotation(String descriptor, boolean isVisible) {
    isMarked |= descriptor == ANNOTATION
    return super.visitAnnotation(descriptor, isVisible)
  }

  @Override
  void visitMaxs(int stack, int locals) {
    Label end = new Label()
    visitLabel(end)
    if (!isMarked || end.offset > MAX_INLINED_BYTES) {
      super.visitMaxs(stack, locals)
      return
    }
    // The verifier checks unreachable code, too: it needs a frame, and must not run past the end.
    visitFrame(Opcodes.F_FULL, 0, new Object[0], 1, ['java/lang/Throwable'] as Object[])
    for (int offset = end.offset; offset < MAX_INLINED_BYTES; offset++) {
      visitInsn(Opcodes.NOP)
    }
    visitInsn(Opcodes.ATHROW)
    super.visitMaxs(Math.max(1, stack), locals)
  }
}

/** Pads the marked methods of one class. */
@groovy.transform.CompileStatic
class ClassPadding extends ClassVisitor {
  ClassPadding(ClassVisitor next) {
    super(Opcodes.ASM9, next)
  }

  @Override
  MethodVisitor visitMethod(int access, String name, String descriptor, String signature, String[] exceptions) {
    return new MethodPadding(super.visitMethod(access, name, descriptor, signature, exceptions))
  }

  static void pad(Path file) {
    byte[] bytes = Files.readAllBytes(file)
    if (new String(bytes, StandardCharsets.ISO_8859_1).contains(MethodPadding.ANNOTATION)) {
      ClassWriter padded = new ClassWriter(0)
      new ClassReader(bytes).accept(new ClassPadding(padded), 0)
      // A new time of the file would make Maven compile the modules that depend on it again.
      if (!Arrays.equals(bytes, padded.toByteArray())) {
        Files.write(file, padded.toByteArray())
      }
    }
  }
}

try (Stream<Path> files = Files.walk(Path.of(project.build.outputDirectory))) {
  files.filter { Path file -> file.toString().endsWith('.class') }.forEach(ClassPadding::pad)
}
