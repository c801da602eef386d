#!/usr/bin/env bash
# Installs kstate in the ways that README.md names, and plays a deletion with each, outside the
# checkout. .ci/run calls it as the stage "install". It needs dpkg, zip, and root or sudo.
#
# The clone has what is committed. The machine is left as it was.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
unset "${!KSTATE_@}"

source=$PWD
commit=$(git rev-parse --short=12 HEAD)
arch=$(go env GOHOSTARCH)
work=$(mktemp -d)
installed=

sudo() { if ((EUID == 0)); then "$@"; else command sudo "$@"; fi; } # root may have none
export -f sudo

finish() {
	[[ -z $installed ]] || sudo dpkg --purge kstate >/dev/null
	rm -rf "$work"
}
trap finish EXIT

fail() { echo "$1" >&2; exit 1; }

holds() { [[ $1 == *"$2"* ]] || fail "\"$2\" is missing in: $1"; } # TEXT PART

# try checks that a kstate is of this commit, and that it works without anything from the checkout.
try() { # BINARY
	local said
	said=$("$1" version)
	echo "$1: $said"
	holds "$said" "(commit $commit"
	said=$(cd / && HOME=$work XDG_STATE_HOME='' XDG_CONFIG_HOME='' "$1" run deletion-dead-broker --solution 2>&1) || fail "$said"
	holds "$said" ReplicaDeletionSuccessful
	echo "  it has played a deletion"
}

# has_notice reports whether an archive or package includes NOTICE. The rpm and zip formats store
# file names uncompressed, so grep is enough for those.
has_notice() { # FILE
	case $1 in
	*.tar.gz) tar -xzOf "$1" "$(basename "$1" .tar.gz)/NOTICE" | cmp -s - NOTICE ;;
	*.deb) dpkg-deb --fsys-tarfile "$1" | tar -xOf - ./usr/share/doc/kstate/NOTICE | cmp -s - NOTICE ;;
	*.rpm) grep -qzx NOTICE "$1" ;;
	*.zip) grep -qF "$(basename "$1" .zip)/NOTICE" "$1" ;;
	*) return 1 ;;
	esac
}

# readme prints the commands in the block below a marker of README.md.
readme() { # MARKER
	awk -v marker="<!-- packaging/check.sh runs the next block: $1 -->" '
		$0 == marker           { seen = 1; next }
		seen && /^```/ && open { exit }
		seen && /^```/         { open = 1; next }
		open                   { print }' "$source/README.md" | grep . || fail "README.md has no block for \"$1\""
}

echo "--- from a clone"
git clone -q "file://$source" "$work/clone"
cd "$work/clone"
commands=$(readme source)
GOBIN=$work/bin GOFLAGS=-trimpath bash -euxc "$commands" # without a -buildvcs=false of this machine
try "$work/bin/kstate"

echo "--- from the deb package"
! dpkg -s kstate >/dev/null 2>&1 || fail "the package kstate is installed, and this check would replace it: remove it first"
commands=$(readme package)
installed=yes
bash -euxc "${commands//amd64/$arch}"
try /usr/bin/kstate
for file in /usr/share/man/man1/kstate-topics-delete.1.gz /usr/share/bash-completion/completions/kstate \
	/usr/share/kstate/kstate-alerts.yml /usr/lib/systemd/system/kstate-metrics.timer; do
	holds "$(dpkg -L kstate)" $file # a slim system does not unpack man pages
done
[[ -x /usr/libexec/kstate/kstate-metrics ]] || fail "the script of the timer is not executable"
[[ ! -L /etc/systemd/system/timers.target.wants/kstate-metrics.timer ]] || fail "the package has enabled the timer"
sudo dpkg --purge kstate
installed=

echo "--- from the archive"
(cd dist && sha256sum --quiet --check SHA256SUMS)
tar -C "$work" -xzf dist/kstate_*_linux_"$arch".tar.gz
holds "$(go version -m "$work"/kstate_*/kstate)" CGO_ENABLED=0
try "$work"/kstate_*/kstate

echo "--- the other systems"
DIST=$work/other bash packaging/dist.sh "darwin/$arch" "windows/$arch"

echo "--- NOTICE"
for file in dist/*.{tar.gz,deb,rpm} "$work"/other/*.{tar.gz,zip}; do
	has_notice "$file" || fail "NOTICE is missing from $file"
	echo "${file##*/} includes NOTICE"
done
