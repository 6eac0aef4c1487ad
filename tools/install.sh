# Sourced by tools/quickstart, tools/package and tools/test: installs what tools/packages lists, if anything of it is missing.
# With everything there it needs neither root nor a network.

# install_packages [package|test]: with `package`, what makes Debian packages as well; with `test`, all.
install_packages() {
  local listed missing=() package
  listed=$(sed -n -e "${1:+s/^package: *//; s/^$1: *//}" -e 's/[[:space:]]*#.*//' -e '/^[a-z0-9][a-z0-9.+-]*$/p' tools/packages)
  for package in $listed; do
    case $package in
      npm) command -v npm >/dev/null && continue ;;  # other sources of Node bring npm inside the nodejs package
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
  if ! "${as_root[@]}" apt-get update -qq || ! "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install \
      -y -qq --no-install-recommends -o Dpkg::Use-Pty=0 "${missing[@]}" >/dev/null; then
    echo "apt-get could not install: ${missing[*]} (is this Debian 12, with a network?)" >&2
    return 1
  fi
}

# configure_build: build/, as a user has it, unless it is there.
# -Wno-maybe-uninitialized: from -O2 on g++ 12 sees unset parts of an empty std::optional.
configure_build() {
  [ -f build/build.ninja ] && return 0
  local said
  said=$(CXX_LD=mold meson setup build -Dbuildtype=plain -Doptimization=2 -Dunity=on -Dunity_size=1000 -Db_pch=false \
    -Dtests=false -Dwerror=false -Dcpp_args=-Wno-maybe-uninitialized 2>&1) && return 0
  tail -3 <<<"$said" >&2
  return 1
}

# fetch_helm: as build-helm/bin/helm, where micromamba can bring it: Debian 12 has none.
fetch_helm() {
  if command -v helm >/dev/null || [ -x build-helm/bin/helm ]; then return 0; fi
  command -v micromamba >/dev/null && timeout 300 micromamba create -y -q -p "$PWD/build-helm" -c conda-forge kubernetes-helm >/dev/null 2>&1 ||
    echo "helm is missing: what the chart renders by default is tested, its templates are not" >&2
}

# fetch_node: Node 20 on PATH. Debian 12 has 18, which builds the pages; but the driver of the tests' browser refuses it.
fetch_node() {
  if node -e 'process.exit(parseInt(process.versions.node) < 20 ? 1 : 0)'; then return 0; fi
  if [ -x build-node/bin/node ] ||
    { command -v micromamba >/dev/null && timeout 300 micromamba create -y -q -p "$PWD/build-node" -c conda-forge nodejs=20 >/dev/null 2>&1; }; then
    PATH=$PWD/build-node/bin:$PATH
  else
    echo "this is Node $(node --version): the tests with a browser will fail. They need Node 20 on PATH, or micromamba to bring it" >&2
  fi
}

# unpack_promtool: the program that checks deploy/alerts.yml, as build-promtool/promtool. Its package is not installed, because a
# Prometheus server would run on this machine from then on.
unpack_promtool() {
  if command -v promtool >/dev/null || [ -x build-promtool/promtool ]; then return 0; fi
  local folder
  folder=$(mktemp -d)
  if (cd "$folder" && { download_prometheus || { update_lists && download_prometheus; }; } && dpkg-deb -x prometheus_*.deb .) >/dev/null 2>&1; then
    mkdir -p build-promtool
    mv "$folder/usr/bin/promtool" build-promtool/
  else
    echo "promtool could not be fetched: the alert rules are not tested" >&2
  fi
  rm -rf "$folder"
}
download_prometheus() { apt-get download -qq -o APT::Sandbox::User=root prometheus; }
update_lists() { if [ "$(id -u)" -eq 0 ]; then apt-get update -qq; else sudo -n apt-get update -qq; fi; }
