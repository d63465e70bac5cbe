# Usage: backup.sh DIRECTORY KEEP
# Adds a backup to DIRECTORY, and only then deletes all but the newest KEEP. A backup has a timestamp as its name only
# while it is complete and verified, so a failed or killed run never displaces a good one.
set -eu
export LC_ALL=C

mkdir -p -- "$1"
cd -- "$1"
keep=$2

# The CronJob's concurrency policy does not cover Jobs that were created by hand.
exec 9>.lock
flock 9

rm -rf .incomplete
trap 'rm -rf .incomplete' EXIT
name=$(date -u +%Y%m%dT%H%M%SZ)
base-kv backup create .incomplete --timeout 2m -o table
base-kv backup verify .incomplete -o table
mv -T .incomplete "$name"
sync .
echo "created ${PWD##*/}/$name"

# The new backup is exempt, because a wrong clock may have given others later names.
for old in $(ls -r | grep -Ex '[0-9]{8}T[0-9]{6}Z' | grep -Fvx "$name" | tail -n "+$keep"); do
  mv -T "$old" .incomplete
  rm -rf .incomplete
  echo "deleted ${PWD##*/}/$old"
done
ls | grep -Ex '[0-9]{8}T[0-9]{6}Z' | while read -r kept; do echo "kept ${PWD##*/}/$kept"; done
