# The sources on which a step of .ci/full depends. The script that sources this file works in the root of the repository.

# The hash, the executable bit and the path of each file that Git does not ignore. They are read once, so that a result belongs to
# the sources that were built, also if a file changes during the run.
all_paths="$(
  export LC_ALL=C # The order must be the same on all computers.
  comm -23 <(git ls-files --cached --others --exclude-standard | sort) <(git ls-files --deleted | sort)
)"
all_hashes="$(paste -d ' ' <(git hash-object --stdin-paths <<< "$all_paths") <(xargs -d '\n' stat -c %A <<< "$all_paths" | cut -c 4))"
all_sources="$(paste <(echo "$all_hashes") - <<< "$all_paths")"

# The following functions are filters for lines of $all_sources.
with_path() { PATTERN="$1" awk -F '\t' '$2 ~ ENVIRON["PATTERN"]'; }
without_path() { # arguments: a pattern, and optionally one for paths that stay all the same
  PATTERN="$1" KEPT="${2:-^$}" awk -F '\t' '$2 !~ ENVIRON["PATTERN"] || $2 ~ ENVIRON["KEPT"]'
}

# The tests of storage and paxos compile some classes of the test kit, and share them in their test jars.
without_test_kit() { without_path '^paxos/testkit/' '/testkit/(disk/|sim/world/(Draws|Scheduler|package-info)\.java$)'; }

without_model() { without_path '^paxos/src/test/model/'; }

with_examples() { # argument: the names of the examples that stay, separated by "|"
  without_path '^examples/' "^examples/(pom\.xml\$|($1)/)"
}

# Torture starts the jars of the services, which its pom.xml does not name.
examples_of_torture='torture|service|journey|saber|ledger'

# Keeps the modules of a part. A part that is not named here keeps all, and the module of its step narrows them.
modules_of_part() { # argument: the name of the part
  case "$1" in
    model) with_path '^(\.ci/|\.mvn/|pom\.xml$|paxos/pom\.xml$|paxos/src/test/.*model/|util/.*/Jvm\.java$)' ;;
    archives | publish) cat ;;
    platforms) without_model | with_examples versions ;;
    spring) without_model | without_test_kit | with_examples reports ;;
    torture) without_model | without_test_kit | with_examples "$examples_of_torture" ;;
    races) without_model | without_test_kit | with_examples benchmark ;;
    *) without_model ;;
  esac
}

# Keeps the scripts of a part, and the files that only the archives contain. The scripts that only start steps are left out,
# because the key has the command of the step.
scripts_of_part() { # argument: the name of the part
  local own="^\.ci/$1\$"
  [[ "$1" != publish ]] || own+='|^\.ci/first-program$'
  [[ "$1" != publish && "$1" != archives ]] || own+='|^examples/service/archive/'
  without_path '^\.ci/(full|passed|sources\.sh|run|changed-tests|explore)$' \
    | without_path '^\.ci/(archives|first-program|publish|smoke|spring|torture)$|^examples/service/archive/' "$own"
}

# Of the examples, keeps those that the pom.xml of a module names.
examples_for() { # argument: the module
  local named
  named="$(sed -nE 's,.*<artifactId>skywalker-([a-z]+)<.*,|\1,p' "$1/pom.xml" | tr -d '\n')"
  case "$1" in
    examples/torture) with_examples "$examples_of_torture" ;;
    examples/*) with_examples "${1#*/}$named" ;;
    *) without_path '^examples/' ;;
  esac
}

# Of the tests of other modules, keeps only the helpers and resources that those modules share in a test jar.
tests_of_module() { # argument: the module
  local sharing
  sharing="$(git grep -lF '<goal>test-jar' -- '*/pom.xml' | sed 's,/pom\.xml$,,' | paste -sd '|')"
  without_path '/src/test/' "^($1|$sharing)/src/" | without_path 'Test\.java$' "^$1/src/"
}

# Whether a step may run a source of its module. Only its tag or its list of classes can exclude a test.
may_run() { # arguments: the source, command of the step
  local command="${*:2} "
  [[ "$1" == *Test.java ]] || return 0
  if [[ "$command" =~ \ -Dtest=([A-Za-z0-9,]+)\  ]]; then
    [[ ",${BASH_REMATCH[1]}," == *",$(basename "$1" .java),"* ]]
  elif [[ "$command" =~ \ -Dincluded\.tests=([a-z]+)\  || "$command" =~ \ -P(upgrade)\  ]]; then
    grep -qF "@Tag(\"${BASH_REMATCH[1]}\")" "$1"
  fi
}

uses_test_kit() { # arguments: the module, command of the step
  local source
  grep -qF '<artifactId>skywalker-testkit<' "$1/pom.xml" || return 1
  for source in $(git grep -lF --untracked io.github.skywalker.testkit -- "$1/src"); do
    ! may_run "$source" "${@:2}" || return 0
  done
  return 1
}

# Keeps the test kit only for a step that uses it, because many failing seeds change it.
test_kit_for() { # arguments: the module, command of the step
  if uses_test_kit "$@"; then
    cat
  else
    without_test_kit
  fi
}

# Prints a pattern for each page that a test names: the page of that name in its module if there is one, and otherwise all.
pages_named_by() { # argument: the source of the test
  local module="${1%%/src/*}" page
  for page in $(sed -nE 's,.*"([A-Za-z./-]+\.md)".*,\1,p' "$1"); do
    [[ "$page" != ../* && -f "$module/$page" ]] && echo "^$module/$page" || echo "(^|/)${page##*/}"
  done
}

# Keeps a page only if one of the remaining tests that the gate leaves out names it.
pages_of_tests() {
  local sources test pages
  sources="$(cat)"
  pages="$(with_path 'Test\.java$' <<< "$sources" | cut -f 2 | xargs -rd '\n' grep -lE '@Tag\("(extended|long|upgrade)"\)' \
    | xargs -rd '\n' grep -lF '.md"' | while read -r test; do pages_named_by "$test"; done | paste -sd '|' || true)"
  without_path '\.md$|/docs/.*\.(svg|png)$' "(${pages:-none})\$" <<< "$sources"
}

# Prints the sources of a step.
sources_of() { # arguments: name of the part, command of the step
  local sources module
  sources="$(modules_of_part "$1" <<< "$all_sources" | scripts_of_part "$1")"
  if [[ "$*" =~ \ -pl\ ([a-z/]+)\ surefire:test ]]; then
    module="${BASH_REMATCH[1]}"
    sources="$(tests_of_module "$module" <<< "$sources" | examples_for "$module" | test_kit_for "$module" "${@:2}")"
  elif [[ "$1" != archives ]]; then # These steps run no test classes of the other modules. The archives contain one.
    sources="$(without_path 'Test\.java$' '^examples/(versions|reports/typical)/' <<< "$sources")"
  fi
  case "$1" in
    archives | publish) echo "$sources" ;; # They contain or use pages.
    *) pages_of_tests <<< "$sources" ;;
  esac
}

# Prints a key that changes with the command of a step and with each of its sources.
key_of() { # arguments: name of the part, command of the step
  { echo "$*" && sources_of "$@"; } | git hash-object --stdin | cut -c 1-12
}
