# Sourced by tools/quickstart, tools/package, tools/test and tools/tour: installs what tools/packages lists, if anything of it is missing.
# With everything there it needs neither root nor a network.

# install_packages [package|test|container|budgets|models]: with an argument, also the lines that begin with it or with `package:`.
install_packages() {
  local listed
  listed=$(sed -n -e "${1:+s/^package: *//; s/^$1: *//}" -e 's/[[:space:]]*#.*//' -e '/^[a-z0-9][a-z0-9.+-]*$/p' tools/packages)
  # shellcheck disable=SC2086
  install_missing $listed
}

# debian_release: prints 12 or 13. On any other system, it says what to do instead and fails.
debian_release() {
  local release=${BV_DEBIAN_RELEASE:-$(cut -d. -f1 /etc/debian_version 2>/dev/null)} system
  case $release in 12 | 13) echo "$release"; return 0 ;; esac
  system=$(sed -n 's/^PRETTY_NAME="\?\([^"]*\).*/\1/p' /etc/os-release 2>/dev/null)
  cat >&2 <<END
Building BitVelocity needs Debian 12 or 13, and this system is ${system:-$(uname -s)}. Instead, you can:
  - run the release archive, which needs no compiler: docs/start/installing.md#the-archive
  - build in a Debian container: docker run -it -v "\$PWD:/src" -w /src debian:12 tools/quickstart --exit
  - try the packages of a similar release on a system with apt: BV_DEBIAN_RELEASE=13 $0
END
  return 1
}

# install_missing PACKAGE...: the names are those of Debian 12.
install_missing() {
  local missing=() package release
  release=$(debian_release) || return 1
  for package in "$@"; do
    case $release:$package in
      *:npm) command -v npm >/dev/null && continue ;;  # other sources of Node bring npm inside the nodejs package
      13:libboost*) package=${package/1.81/1.83} ;;
    esac
    dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null | grep -qx installed || missing+=("$package")
  done
  [ ${#missing[@]} -eq 0 ] && return 0

  local as_root=()
  if [ "$(id -u)" -ne 0 ]; then
    command -v sudo >/dev/null || {
      echo "these packages are missing and need root: ${missing[*]} (run as root, or install sudo)" >&2
      return 1
    }
    as_root=(sudo)
  fi
  echo "installing ${#missing[@]} packages: ${missing[*]}"
  local folder status=0
  folder=$(mktemp -d)
  "${as_root[@]}" apt-get update -qq || status=1
  if [ "$release" = 13 ] && [[ " ${missing[*]} " == *" grpc-proto "* ]]; then
    download_grpc_proto "$folder" || status=1
    missing=("${missing[@]/#grpc-proto/$folder/grpc-proto.deb}")
  fi
  [ $status -ne 0 ] || "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install \
    -y -qq --no-install-recommends -o Dpkg::Use-Pty=0 "${missing[@]}" >/dev/null || status=1
  rm -rf "$folder"
  [ $status -eq 0 ] || echo "apt-get could not install: ${missing[*]} (check the network and the sources of apt)" >&2
  return $status
}

# download_grpc_proto FOLDER: Debian 13 lacks this package of .proto files, so Debian 12's comes from the same mirror.
download_grpc_proto() (
  cd "$1" && chmod 755 . && mkdir -p lists/partial || exit 1
  # shellcheck disable=SC2016
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Codename: trixie' | head -1)
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror bookworm main" >sources.list
  options=(-qq -o "Dir::Etc::SourceList=$1/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$1/lists" -o "Dir::Cache=$1"
    -o APT::Sandbox::User=root)
  apt-get "${options[@]}" update && apt-get "${options[@]}" download grpc-proto && mv grpc-proto_*.deb grpc-proto.deb
)

# fetch_conda_programs: what the group `conda` needs and Debian 12 does not have, in build-conda/bin.
fetch_conda_programs() {
  [ -x build-conda/bin/helm ] && [ -x build-conda/bin/actionlint ] && return 0
  if ! command -v micromamba >/dev/null; then
    echo "micromamba is missing: tests that need helm or actionlint are skipped, unless these are in PATH" >&2
  elif ! timeout 600 micromamba create -y -q -p "$PWD/build-conda" -c conda-forge kubernetes-helm actionlint >/dev/null; then
    echo "micromamba could not install helm and actionlint: the tests that need them are skipped" >&2
  fi
}

# fetch_compose: Docker Compose, which validates deploy/compose without a container engine, in build-compose.
fetch_compose() {
  [ -x build-compose/bin/docker-compose ] && return 0
  command -v micromamba >/dev/null &&
    timeout 600 micromamba create -y -q -p "$PWD/build-compose" -c conda-forge docker-compose=5.5.1 >/dev/null && return 0
  echo "micromamba is missing or could not install Docker Compose: the tests that need it are skipped" >&2
}

# fetch_trivy: the scanner of .ci/scan, in build-trivy.
fetch_trivy() {
  [ -x build-trivy/bin/trivy ] && return 0
  command -v micromamba >/dev/null &&
    timeout 600 micromamba create -y -q -p "$PWD/build-trivy" -c conda-forge trivy=0.70.0 >/dev/null && return 0
  echo "micromamba is missing or could not install Trivy: nothing can be scanned" >&2
}

# fetch_seaweedfs: the S3 server for the group `conda`, in build-seaweedfs.
fetch_seaweedfs() {
  if command -v weed >/dev/null || [ -x build-seaweedfs/bin/weed ]; then return 0; fi
  command -v micromamba >/dev/null &&
    timeout 600 micromamba create -y -q -p "$PWD/build-seaweedfs" -c conda-forge seaweedfs=4.18 >/dev/null && return 0
  echo "micromamba is missing or could not install SeaweedFS: the tests that need it are skipped" >&2
}

# fetch_kubernetes_programs: the control plane and OpenTofu for the group `conda`, in build-kubernetes.
fetch_kubernetes_programs() {
  [ -x build-kubernetes/bin/kube-apiserver ] && [ -x build-kubernetes/bin/tofu ] && return 0
  command -v micromamba >/dev/null && timeout 1200 micromamba create -y -q -p "$PWD/build-kubernetes" -c conda-forge \
    kubernetes-server etcd opentofu 'terraform-provider-helm>=3.1,<4' >/dev/null && return 0
  echo "micromamba is missing or could not install Kubernetes and OpenTofu: the tests that need them are skipped" >&2
}

# fetch_jaeger: the tracing system that tests/tracing exports to, in build-jaeger.
fetch_jaeger() {
  if command -v jaeger-all-in-one >/dev/null || [ -x build-jaeger/bin/jaeger-all-in-one ]; then return 0; fi
  command -v micromamba >/dev/null &&
    timeout 600 micromamba create -y -q -p "$PWD/build-jaeger" -c conda-forge jaeger-all-in-one=1.31.0 >/dev/null && return 0
  echo "micromamba is missing or could not install Jaeger: the test that needs it is skipped" >&2
}

# fetch_duckdb: the reader of exported files in tests/analytics/export, in build-duckdb.
fetch_duckdb() {
  if command -v duckdb >/dev/null || [ -x build-duckdb/bin/duckdb ]; then return 0; fi
  command -v micromamba >/dev/null &&
    timeout 600 micromamba create -y -q -p "$PWD/build-duckdb" -c conda-forge duckdb-cli=1.5.1 >/dev/null && return 0
  echo "micromamba is missing or could not install DuckDB: the tests that need it are skipped" >&2
}

# fetch_rabbitmq_4: the second broker of the group `brokers`, in build-rabbitmq4. Debian 12 has only version 3.
fetch_rabbitmq_4() {
  [ -x build-rabbitmq4/lib/rabbitmq/sbin/rabbitmq-server ] && return 0
  if ! command -v micromamba >/dev/null; then
    echo "micromamba is missing: the tests with RabbitMQ 4 are skipped. To run them, put micromamba in PATH" \
      "(https://mamba.readthedocs.io/en/latest/installation/micromamba-installation.html) and repeat this command" >&2
  elif ! timeout 600 micromamba create -y -q -p "$PWD/build-rabbitmq4" -c conda-forge rabbitmq-server=4.2.5 >/dev/null; then
    echo "micromamba could not install rabbitmq-server from conda-forge: the tests with RabbitMQ 4 are skipped" >&2
  fi
}

# fetch_k6: the load generator of tools/load, in build-k6.
fetch_k6() {
  if command -v k6 >/dev/null || [ -x build-k6/bin/k6 ]; then return 0; fi
  command -v micromamba >/dev/null && timeout 600 micromamba create -y -q -p "$PWD/build-k6" -c conda-forge k6=1.2.3 >/dev/null && return 0
  echo "micromamba is missing or could not install k6: the load tests are skipped" >&2
}

# unpack_promtool: the program that checks deploy/alerts.yml, as build-promtool/promtool. Its package is not installed, because a
# Prometheus server would run on this machine from then on.
unpack_promtool() {
  if command -v promtool >/dev/null || [ -x build-promtool/promtool ]; then return 0; fi
  local folder package=prometheus
  [ "$(debian_release)" = 12 ] || package=promtool
  folder=$(mktemp -d)
  if unpack_packages "$folder" $package; then
    mkdir -p build-promtool
    mv "$folder/usr/bin/promtool" build-promtool/
  else
    echo "promtool could not be fetched: the alert rules are not tested" >&2
  fi
  rm -rf "$folder"
}

# unpack_prometheus: the servers of the group `observability`, amtool, and the templates that Alertmanager needs, in build-prometheus.
unpack_prometheus() {
  [ -d build-prometheus/share ] && [ -x build-prometheus/amtool ] && return 0
  local folder
  folder=$(mktemp -d)
  if unpack_packages "$folder" prometheus prometheus-alertmanager; then
    rm -rf build-prometheus
    mkdir build-prometheus
    mv "$folder"/usr/bin/{prometheus,prometheus-alertmanager,amtool} "$folder/usr/share" build-prometheus/
  else
    echo "Prometheus could not be fetched: the dashboards are not tested against it" >&2
  fi
  rm -rf "$folder"
}

# unpack_packages FOLDER PACKAGE...: downloads Debian packages and extracts them into the folder.
unpack_packages() (
  cd "$1" && shift && { download_packages "$@" || { update_lists && download_packages "$@"; }; } &&
    for package in *.deb; do dpkg-deb -x "$package" . || exit 1; done
) >/dev/null 2>&1
download_packages() { apt-get download -qq -o APT::Sandbox::User=root "$@"; }
update_lists() { if [ "$(id -u)" -eq 0 ]; then apt-get update -qq; else sudo -n apt-get update -qq; fi; }

# unpack_postgres: the server of the group `analytics`, in build-postgres. Its package is not installed, because it would start a server.
unpack_postgres() {
  [ -x /usr/lib/postgresql/15/bin/initdb ] || [ -d build-postgres/usr ] && return 0
  local folder
  folder=$(mktemp -d)
  if unpack_packages "$folder" postgresql-15 postgresql-client-15; then
    mkdir -p build-postgres
    mv "$folder/usr" build-postgres/
  else
    echo "PostgreSQL could not be fetched: its connector is not tested against a server" >&2
  fi
  rm -rf "$folder"
}

# unpack_rabbitmq: the broker of the group `brokers` and its Erlang runtime, in build-rabbitmq. Their packages are not installed,
# because RabbitMQ and epmd would run on this machine from then on.
unpack_rabbitmq() {
  [ -d build-rabbitmq/usr ] && return 0
  local folder
  folder=$(mktemp -d)
  if (cd "$folder" && { download_rabbitmq || { update_lists && download_rabbitmq; }; } &&
      for package in *.deb; do dpkg-deb -x "$package" . || exit 1; done) >/dev/null 2>&1; then
    # Debian's start script ignores ERL_ROOTDIR.
    # shellcheck disable=SC2016
    sed -i 's|ROOTDIR=/usr/lib/erlang|ROOTDIR=$ERL_ROOTDIR|' "$folder"/usr/lib/erlang/{,erts-*/}bin/erl
    mkdir -p build-rabbitmq
    mv "$folder/usr" build-rabbitmq/
  else
    echo "RabbitMQ could not be fetched: the AMQP connector is not tested against a broker" >&2
  fi
  rm -rf "$folder"
}
download_rabbitmq() {
  apt-get download -qq -o APT::Sandbox::User=root rabbitmq-server \
    erlang-{asn1,base,crypto,eldap,ftp,inets,mnesia,os-mon,parsetools,public-key,runtime-tools,snmp,ssl,syntax-tools,tftp,tools,xmerl}
}
