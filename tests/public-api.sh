#!/usr/bin/env bash
# Adds what the packages newly let other programs use to their PublicAPI.Shipped.txt, for review with the change that made it so. Without it,
# such a change does not build. To remove a member, delete its line, and add an upgrade step to CHANGELOG.md.
set -euo pipefail

cd -- "$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")")/../src"
# In the order in which they build on each other.
for library in Algorithms Files Training Timing Protos Experiments Rounds Runs Joining Server Client; do
  list=$library/PublicAPI.Shipped.txt
  log=$(dotnet build "$library" -c Release -v minimal) || true
  grep -oP "RS0016: Symbol '\K.*(?=' is not part of the declared public API)" <<<"$log" >>"$list" || continue
  { echo '#nullable enable'; grep -v '^#' "$list" | LC_ALL=C sort -u; } >"$list.new"
  mv "$list.new" "$list"
done
dotnet build Client -c Release -v minimal
