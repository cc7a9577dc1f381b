#!/bin/sh
# Fetches axe-core, with which the tests look for pages that some people cannot use. It is no part of the program.
set -eu
cd "$(dirname "$0")"
temp=$(mktemp -d)
trap 'rm -rf "$temp"' EXIT
archive=$(cd "$temp" && npm pack --silent axe-core@4.14.1)
tar -xzf "$temp/$archive" -C "$temp"
gzip -9 -n -c "$temp/package/axe.min.js" >axe.min.js.gz
cp "$temp/package/LICENSE" LICENSE
