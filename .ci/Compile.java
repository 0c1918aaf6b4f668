import java.util.spi.ToolProvider;

/** Runs the compiler in this JVM for each file of arguments, until one run fails. */
void main(String[] files) {
  ToolProvider compiler = ToolProvider.findFirst("javac").orElseThrow();
  for (String file : files) {
    int status = compiler.run(System.out, System.err, "@" + file);
    if (status != 0) {
      System.exit(status);
    }
  }
}
