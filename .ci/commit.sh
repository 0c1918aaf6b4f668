# The commit under test, and the record of its failures. The script that sources this file works in the root of the repository.

open_failures=.ci/open-failures.txt

changed_files() { git status --porcelain -- . ":!$open_failures"; }

present_commit() { echo "$(git rev-parse --short HEAD)$([[ -z "$(changed_files)" ]] || echo -modified)"; }

commit="$(present_commit)"

# Appends a failure to the open ones. Its line is a command that repeats it.
record() { # arguments: command, description
  local build=
  [[ "$1" == 'mvn '*' -am '* ]] || build='mvn -DskipTests install && '
  echo "$build$1 # $commit: $2" >> "$open_failures"
}

# Prints the open failures, without the comments of their file.
list_open_failures() { grep -vE '^\s*(#|$)' "$open_failures" || true; }
