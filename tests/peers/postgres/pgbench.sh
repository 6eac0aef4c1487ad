#!/usr/bin/env bash
# What a user would pick instead: BitVelocity's add-to-cart and checkout in PostgreSQL 15 (Debian), driven by pgbench.
#
#   ./pgbench.sh [SECONDS [CLIENTS ...]]        default: 10 1 16 64, about three minutes
#   WORKLOADS="cart checkout" WARMUP=2 PORT=21590 TMPDIR=/on/the/disk ./pgbench.sh 5 8
#
#   cart                  beside `bv bench http`
#   checkout              beside `bv bench checkout`; stored functions, PostgreSQL's best form
#   checkout-statements   the same by single statements, as most applications send them
#   shopper               beside `bv bench checkout-http --clients N`
#
# A server of its own in a temporary folder, on 127.0.0.1, with fsync and synchronous commits; a new database for each
# line. Rate, latency and CPU are of SECONDS after the warm-up; WAL bytes and fsyncs are of the whole run. A line whose
# checks fail is not printed, and the script ends with 1. Compare each system at its own best number of clients (a pool
# would keep PostgreSQL there), and server + client with the `cpu` of `bv bench`, which includes its clients.
#
# In PostgreSQL's favour: no HTTP, JSON or access control, nobody reads the outbox or looks for abandoned orders, two
# events an order instead of its whole history, no daily figures, no commit between authorization and capture, and no
# checkpoint within a short run. Against it: `checkout` crosses a socket, which `bv bench checkout` does not.
set -euo pipefail
export LC_ALL=C
unset "${!PG@}"  # nothing in the environment may point the clients at another server

die() { echo "pgbench.sh: $*" >&2; exit 1; }

here=$(cd "$(dirname "$0")" && pwd)
bin=/usr/lib/postgresql/15/bin
seconds=${1:-10} warmup=${WARMUP:-2} port=${PORT:-21590}
counts=("${@:2}")
((${#counts[@]})) || counts=(1 16 64)
read -ra workloads <<<"${WORKLOADS:-cart checkout checkout-statements shopper}"
declare -A events_of=([cart]=1 [checkout]=2 [checkout-statements]=2 [shopper]=4)

for n in "$seconds" "$warmup" "$port" "${counts[@]}"; do
  [[ $n =~ ^[1-9][0-9]*$ ]] || die "'$n' is no positive number; usage: pgbench.sh [SECONDS [CLIENTS ...]]"
done
for name in "${workloads[@]}"; do [[ -v events_of[$name] ]] || die "no workload '$name'; there are: ${!events_of[*]}"; done
[[ -x $bin/postgres && -x $bin/pgbench ]] || die "needs PostgreSQL 15: apt-get install postgresql-15"

as_owner() { if ((EUID == 0)); then runuser -u postgres -- "$@"; else "$@"; fi; }
sql() { "$bin/psql" -XqAt -v ON_ERROR_STOP=1 "$@"; }

folder=$(mktemp -d -t peer-postgres.XXXXXX) driver=
finish() {
  [[ -z $driver ]] || kill "$driver" 2>/dev/null || true
  [[ ! -f $folder/data/postmaster.pid ]] || as_owner "$bin/pg_ctl" -s -D "$folder/data" -m immediate stop || true
  rm -rf "$folder"
}
trap finish EXIT
trap 'exit 130' INT TERM
cd "$folder"
[[ $(stat -f -c %T .) != tmpfs ]] || die "$folder is in memory, where fsync does nothing; set TMPDIR"

od -An -N16 -tx1 /dev/urandom | tr -d ' ' >password
((EUID != 0)) || chown -R postgres "$folder"
as_owner "$bin/initdb" -D data -U bench -A md5 --pwfile password -E UTF8 --locale C --no-sync >/dev/null
cat >>data/postgresql.conf <<END
listen_addresses = '127.0.0.1'
port = $port
unix_socket_directories = ''
max_connections = $(($(printf '%s\n' "${counts[@]}" | sort -n | tail -1) + 10))
fsync = on
synchronous_commit = on
shared_buffers = 1GB
max_wal_size = 4GB
jit = off
# Tables begin empty; the plans are to be those of a shop that has orders.
enable_seqscan = off
enable_bitmapscan = off
plan_cache_mode = force_generic_plan
END
as_owner "$bin/pg_ctl" -s -D data -l log -w start || die "the server did not start: $(tail -5 log)"
server=$(head -1 data/postmaster.pid)
PGPASSWORD=$(<password)
export PGHOST=127.0.0.1 PGPORT=$port PGUSER=bench PGDATABASE=shop PGSSLMODE=disable PGGSSENCMODE=disable PGPASSWORD

# Clock ticks of these processes, and of their children that have ended.
ticks() { { printf '/proc/%s/stat\n' "$@" | xargs cat 2>/dev/null || true; } | awk '{ t += $14 + $15 + $16 + $17 } END { print t + 0 }'; }
# The time, the server's ticks, pgbench's.
sample() {
  local children
  mapfile -t children < <(pgrep -P "$server")
  echo "$EPOCHREALTIME $(ticks "$server" "${children[@]}") $(ticks "$driver")"
}
# Bytes and fsyncs. A backend hands in its counts when it ends.
wal() {
  until [[ $(sql -d postgres -c "SELECT count(*) FROM pg_stat_activity WHERE datname = 'shop' AND usename = 'bench'") == 0 ]]; do sleep 0.1; done
  sleep 0.2
  sql -d postgres -F ' ' -c 'SELECT wal_bytes, wal_sync FROM pg_stat_wal'
}

measure() {
  local name=$1 clients=$2 whole=$((warmup + seconds + 1)) carts=0 wal_before before after all wrong
  [[ $name != checkout* ]] || carts=$((whole * 4000 * $(nproc)))
  sql -d postgres -c 'CREATE DATABASE shop'
  sql -v carts="$carts" -f "$here/schema.sql"
  wal_before=$(wal)
  "$bin/pgbench" -n -M prepared -c "$clients" -T "$whole" -D n=0 -D clients="$clients" --random-seed 1 \
    -l --log-prefix times -f "$here/$name.sql" >said 2>&1 &
  driver=$!
  sleep "$warmup"
  before=$(sample)
  sleep "$seconds"
  after=$(sample)
  wait "$driver" || die "pgbench failed: $(head -5 said)"
  driver=
  grep -q '^number of failed transactions: 0 ' said || die "$name: $(grep failed said)"
  [[ ${after##* } != 0 ]] || die "$name: pgbench ended before the last sample; the machine is too busy"
  all=$(cat times.* | wc -l)
  before+=" $wal_before" after+=" $(wal)"
  wrong=$(sql -v events=$((all * ${events_of[$name]})) -c 'SET enable_seqscan = on' -c ANALYZE -f "$here/check.sql")
  [[ -z $wrong ]] || die "$name: $wrong"
  awk -v from="${before%% *}" -v to="${after%% *}" '{ at = $5 + $6 / 1e6 } at >= from && at < to { print $3 }' times.* | sort -n |
    awk -v name="$name" -v clients="$clients" -v before="$before" -v after="$after" -v all="$all" -v hz="$(getconf CLK_TCK)" '
      { ms[NR] = $1 / 1000 }
      END {
        if (!NR) { print "pgbench.sh: nothing was answered in time; raise WARMUP" > "/dev/stderr"; exit 1 }
        split(before, b); split(after, a)
        printf "%-20s %7d %8.0f %8.2f %8.2f %12.0f %12.0f %9.0f %9.2f\n", name, clients, NR / (a[1] - b[1]),
          ms[int((NR - 1) * 0.5) + 1], ms[int((NR - 1) * 0.99) + 1], (a[2] - b[2]) * 1e6 / hz / NR,
          (a[3] - b[3]) * 1e6 / hz / NR, (a[4] - b[4]) / all, (a[5] - b[5]) / all
      }'
  rm times.*
  sql -d postgres -c 'DROP DATABASE shop'
}

echo "$("$bin/postgres" -V), $(nproc) cores, load $(cut -d ' ' -f 1 /proc/loadavg), $seconds s after $warmup s," \
  "fsync $(sql -d postgres -c 'SHOW fsync') by $(sql -d postgres -c 'SHOW wal_sync_method')"
printf '%-20s %7s %8s %8s %8s %12s %12s %9s %9s\n' workload clients ops/s p50_ms p99_ms server_us/op client_us/op wal_B/op fsyncs/op
for name in "${workloads[@]}"; do
  for clients in "${counts[@]}"; do measure "$name" "$clients"; done
done
