# Builds and runs a program of the checkout. The script that sources this file sets $name, and $here to its directory.

root="$(cd "$here/../.." && pwd -P)"
jar="$here/target/$name.jar"

# Succeeds if the jar is missing or older than one of its sources.
is_stale() {
  [[ ! -f "$jar" ]] && return 0
  [[ -n "$(find "$root/pom.xml" "$root"/*/pom.xml "$root"/*/src/main "$root"/{api/coordination,api/metrics,api/records,api/typed,machine/rocksdb,machine/tables,network/client,paxos/admin,paxos/tool,examples/service}/{pom.xml,src/main} \
    "$here/pom.xml" "$here/src/main" -newer "$jar" -type f -print -quit)" ]]
}

build() {
  # If two instances start at the same time, the second one waits for the build of the first, if flock exists.
  if command -v flock > /dev/null; then
    mkdir -p "$here/target"
    exec 9> "$here/target/build.lock"
    flock 9
    is_stale || return 0
  fi
  echo "Building $name; this takes about a minute the first time ..." >&2
  if ! (cd "$root" && mvn -B -q -pl "${here#"$root"/}" -am -DskipTests package) >&2; then
    echo "The build failed: see above. It needs JDK 25 and Maven 3.10 or later." >&2
    exit 1
  fi
  # Maven keeps an unchanged jar. The new time marks it as up to date.
  touch "$jar"
}

if is_stale; then
  build
  exec 9>&-
fi

source "$root/examples/service/jvm.sh"
