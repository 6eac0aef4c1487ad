#!/bin/sh
# Installs the validators that package.json names into the folder $1, once for all who use it.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
if ! command -v node >/dev/null || ! command -v npm >/dev/null; then
  echo "SKIPPED: node and npm are not installed, so nobody independent has looked at the OpenAPI document"
  exit 77
fi
mkdir -p "$1"
exec 9>"$1/.lock"
flock 9
cp "$here/package.json" "$here/package-lock.json" "$here"/*.mjs "$here"/*.ts "$1/"
cd "$1"
if ! cmp -s package-lock.json .installed; then
  npm ci --no-audit --no-fund --loglevel=error
  cp package-lock.json .installed
fi
