# Chooses the options of the JVM and runs a program. The script that sources this file sets $name and $jar.

if ! java="$(command -v "${JAVA_HOME:+$JAVA_HOME/bin/}java")"; then
  echo "$name needs Java 25 or later. Install it, or set JAVA_HOME to its directory." >&2
  exit 1
fi

# In the locale C, the JVM cannot decode arguments and file names beyond ASCII.
case "${LC_ALL:-${LC_CTYPE:-${LANG:-C}}}" in
  C | POSIX) export LC_ALL=C.UTF-8 ;;
esac 2> /dev/null

variable="$(LC_ALL=C tr a-z A-Z <<< "$name")_JAVA_OPTS"
read -r -d '' -a user_options <<< "${!variable:-}" || true
# Succeeds if an option of the user matches a regular expression.
user_sets() { [[ "${!variable:-} ${JDK_JAVA_OPTIONS:-} ${JAVA_TOOL_OPTIONS:-} ${_JAVA_OPTIONS:-} " =~ $1 ]]; }

# Without this, the JVM prints warnings for Netty, protobuf and LevelDB.
common=(-Dsun.misc.unsafe.memory.access=allow)

# Less inlining shortens compilation, so a node reaches its speed sooner.
# With the lower limit, journey answers fewer pipelined reads.
[[ "$name" == journey ]] && inline_size=100 || inline_size=50
user_sets Inline || common+=("-XX:FreqInlineSize=$inline_size" -XX:InlineSmallCode=500 -XX:MaxInlineLevel=6)

# The AOT cache fits one jar and one JDK. The JVM checks that, too, and ignores another cache.
jdk="$(readlink -f "$java")"
key="$({ echo "$jar $jdk" && wc -c < "$jar" && cat "${jdk%/bin/*}/release" 2> /dev/null || true; } | cksum)"
classes="${jar%.jar}-${key%% *}.aot"

# Runs two nodes, a shell and a load for some seconds, and stores their classes and profiles. The cache gets its name
# when it is complete. Arguments: a command that runs the JVM, such as nice.
prepare() (
  work="$(mktemp -d "$classes.XXXXXX")" || exit
  trap 'rm -rf "$work"' EXIT
  unset JDK_JAVA_OPTIONS JAVA_TOOL_OPTIONS _JAVA_OPTIONS
  cd "$work" || exit
  # Without adapters, the cache has no machine code, which could crash a processor with fewer instructions (JDK-8388703).
  jvm=("$@" "$java" "${common[@]}" -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -Xmx512m -cp "$jar")
  if ! {
    "${jvm[@]}" -XX:AOTCacheOutput=classes io.github.skywalker.examples.service.cli.TrainingRun && mv -f classes "$classes"
  } > log 2>&1; then
    grep -v '\[aot' log | tail -n 20 >&2
    exit 1
  fi
  find "${jar%/*}" -maxdepth 1 -type f -name "$name-*.aot*" ! -newer "$jar" -delete
)

if [[ "${1:-}" == --prepare && "$name" != skywalker ]]; then
  echo "Storing the classes of $name in $classes ..."
  prepare env || { echo "The classes are not stored. $name works without them, but starts more slowly." >&2 && exit 1; }
  exit
fi

if ! user_sets '-Xshare|SharedArchive|ArchiveClasses|-XX:AOT'; then
  if [[ "$classes" -nt "$jar" ]]; then
    common+=("-XX:AOTCache=$classes" '-Xlog:aot*=off,cds*=off')
  elif [[ "${1:-}" =~ ^(server|cluster)$ && -w "${jar%/*}" && ! "$classes.tried" -nt "$jar" ]]; then
    # One attempt for each jar, for the next start.
    touch "$classes.tried" && (prepare nice -n 19 < /dev/null > /dev/null 2>&1 &)
  fi
fi

# A server also exits by itself after an OutOfMemoryError, but only the JVM sees an error that code catches and discards.
if [[ "${1:-}" =~ ^(server|cluster|witness)$ ]] && ! user_sets '(Exit|Crash)OnOutOfMemoryError'; then
  common+=(-XX:+ExitOnOutOfMemoryError)
fi

# The container file sets this variable. The JVM takes the percentage of the container's memory limit.
if [[ "${1:-}" =~ ^(server|witness)$ && -n "${SERVICE_HEAP_PERCENT:-}" ]] && ! user_sets '-Xm[sx]|HeapSize|RAMPercentage'; then
  common+=("-XX:InitialRAMPercentage=$SERVICE_HEAP_PERCENT" "-XX:MaxRAMPercentage=$SERVICE_HEAP_PERCENT")
fi

# Huge pages make journey faster. In this mode of Linux, a process gets them only if it asks.
if [[ "$name:${1:-}" =~ ^journey:(server|cluster)$ ]] && ! user_sets 'HugePages|LargePages' \
  && grep -qsF '[madvise]' /sys/kernel/mm/transparent_hugepage/enabled; then
  common+=(-XX:+UseTransparentHugePages)
fi

# By default, the malloc of glibc keeps hundreds of megabytes that RocksDB has freed.
if [[ "$name" == journey || "$name" == ledger ]]; then
  export MALLOC_ARENA_MAX="${MALLOC_ARENA_MAX:-2}" MALLOC_MMAP_THRESHOLD_="${MALLOC_MMAP_THRESHOLD_:-131072}"
fi

options=("${common[@]}")
case "$name:${1:-}" in
  skywalker:witness) ;;
  skywalker:* | *:cluster | *:shell | *:help | *:-* | *:) # These commands do little work.
    options+=(-XX:TieredStopAtLevel=1)
    user_sets '-XX:\+Use[A-Za-z0-9]*GC[[:space:]]' || options+=(-XX:+UseSerialGC)
    ;;
esac
if [[ "${1:-}" == cluster ]]; then
  options+=("-Dservice.nodeOptions=$(printf '%s\n' "${common[@]}" ${user_options[@]+"${user_options[@]}"})")
fi

exec "$java" "${options[@]}" ${user_options[@]+"${user_options[@]}"} -Dservice.script="$0" -jar "$jar" "$@"
