#!/usr/bin/env bash
# Checks shell scripts with ShellCheck and JavaScript with ESLint, and the JSDoc types of the web UI's modules with TypeScript.
# Only files that are new since the first release: the others are older than these checks. Run npm ci first.
set -euo pipefail
cd "$(dirname "$0")/.."
PATH=$PWD/node_modules/.bin:$PATH

ui=takhin-daemon/admin/src/main/resources/io/takhin/daemon/admin/ui

new_files() { # PATTERN...
  git diff --name-only --diff-filter=A 49af00b69 -- "$@"
  git ls-files --others --exclude-standard -- "$@"
}

new_files '*.sh' | xargs -r -d '\n' shellcheck --external-sources --source-path=SCRIPTDIR
new_files '*.js' '*.cjs' '*.mjs' | xargs -r -d '\n' eslint --config .ci/eslint.config.mjs --max-warnings 0

mapfile -t modules < <(new_files "$ui/*.js")
((${#modules[@]})) || exit 0
# TypeScript also reports on the older modules that the new ones import.
findings=$(tsc --noEmit --allowJs --checkJs --strict --skipLibCheck --pretty false --target esnext --module preserve .ci/ui-globals.d.ts "${modules[@]}") ||
  [[ $findings == *'error TS'* ]]
! grep -F -e .ci/ "${modules[@]/#/-e}" <<<"$findings" && ! grep '^error' <<<"$findings"
