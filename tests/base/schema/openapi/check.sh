#!/bin/sh
# Validates what the program $1 prints with the validators that package.json names, in the folder $2, and compiles a typed client's use of it.
set -eu
program=$(realpath "$1")  # the folder changes below, and Meson may pass a relative path
"$(dirname "$0")/install.sh" "$2"
cd "$2"
# Not a pipe: node reads one as if it never had to wait, and a program that fails would go unseen.
"$program" >document.json
node validate.mjs document.json
node -e 'process.stdout.write(JSON.stringify(JSON.parse(require("fs").readFileSync("document.json", "utf8")).document))' >openapi.json
npx --no-install openapi-typescript openapi.json --output api.d.ts
npx --no-install tsc --strict --noEmit --skipLibCheck --module nodenext --target es2022 typed_client.ts
