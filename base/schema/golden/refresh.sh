#!/bin/sh
# Makes the present contracts the released ones, which the compatibility test holds later ones against: those of the platform here, those of
# a domain in the folder `golden` beside them. Run it (or `meson compile -C build refresh-golden`) when contracts are released, or when a
# break is meant; the diff shows what it gives up.
set -eu
cd "$(dirname "$0")/../../.."
for home in base/schema $(find actors protocols -type d -name contracts); do
  [ -n "$(find "$home" -name '*.capnp' -print -quit)" ] || continue
  mkdir -p "$home/golden"
  find "$home/golden" -name '*.capnp' -delete
  find "$home" -path "$home/golden" -prune -o -name '*.capnp' -print | sort | while read -r file; do
    released="$home/golden/${file#"$home"/}"
    mkdir -p "$(dirname "$released")"
    cp "$file" "$released"
  done
  find "$home/golden" -mindepth 1 -type d -empty -delete
done
