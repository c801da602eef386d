#!/usr/bin/env bash
# Builds what a release has, into dist/ or the directory in $DIST:
#
#     bash packaging/dist.sh                  all targets
#     bash packaging/dist.sh linux/amd64 ...  some
#
# Each target gets an archive with a static binary, and Linux also a deb and an rpm
# package. SHA256SUMS lists them all. It needs git, tar and, for Windows, zip.
set -euo pipefail
umask 022
cd "$(dirname "${BASH_SOURCE[0]}")/.."

all=(linux/amd64 linux/arm64 darwin/amd64 darwin/arm64 windows/amd64 windows/arm64)

# With its version, go install keeps nfpm and all that it needs out of go.mod.
nfpm=github.com/goreleaser/nfpm/v2/cmd/nfpm@v2.48.0

targets=("$@")
(($# > 0)) || targets=("${all[@]}")
for target in "${targets[@]}"; do
	[[ " ${all[*]} " == *" $target "* ]] || { echo "there is no target \"$target\"; choose from: ${all[*]}" >&2; exit 64; }
	[[ $target != windows/* ]] || command -v zip >/dev/null || { echo "$target needs zip, which is not installed" >&2; exit 1; }
done

release=$(sed -n 's/^const release = "\(.*\)"$/\1/p' internal/cli/version.go)
commit=$(git rev-parse --short=12 HEAD)
[[ -z $(git status --porcelain) ]] || commit+=-dirty
SOURCE_DATE_EPOCH=$(git log -1 --format=%ct) # the time of the files in the packages
export SOURCE_DATE_EPOCH CGO_ENABLED=0

mkdir -p "${DIST:-dist}"
dist=$(cd "${DIST:-dist}" && pwd)
source=$PWD
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/out"

build() { # OS ARCH FILE
	GOOS=$1 GOARCH=$2 go build -trimpath -buildvcs=false -ldflags "-s -w -X main.commit=$commit" -o "$3" ./cmd/kstate
}

# What is the same for all targets. A kstate for this machine writes some of it.
common_files() { # DIRECTORY
	build "$(go env GOHOSTOS)" "$(go env GOHOSTARCH)" "$work/kstate"
	mkdir -p "$1/completions"
	"$work/kstate" man "$1/man"
	gzip -9n "$1"/man/*
	"$work/kstate" completion bash >"$1/completions/kstate.bash"
	"$work/kstate" completion zsh >"$1/completions/_kstate"
	"$work/kstate" completion fish >"$1/completions/kstate.fish"
	"$work/kstate" completion powershell >"$1/completions/kstate.ps1"
	mkdir "$1/monitoring"
	cp packaging/monitoring/kstate-* "$1/monitoring"
	cp -R ./*.md LICENSE NOTICE docs "$1"
}

# The licences of what is linked in ask to be passed on with the binary.
licenses() { # OS ARCH
	local module dir file
	{
		echo "Go $(go env GOROOT)"
		GOOS=$1 GOARCH=$2 go list -deps -f '{{with .Module}}{{if not .Main}}{{.Path}} {{.Dir}}{{end}}{{end}}' ./cmd/kstate | sort -u
	} | while read -r module dir; do
		for file in "$dir"/LICEN[CS]E* "$dir"/COPYING* "$dir"/NOTICE*; do
			[[ ! -f $file ]] || printf '==== %s\n\n%s\n\n' "$module" "$(<"$file")"
		done
	done
}

package() { # OS ARCH
	local name=kstate_${release}_$1_$2 binary=kstate format
	[[ $1 != windows ]] || binary=kstate.exe
	cp -R "$work/common" "$work/$name"
	build "$1" "$2" "$work/$name/$binary"
	licenses "$1" "$2" >"$work/$name/THIRD_PARTY_LICENSES"
	case $1 in
	windows) (cd "$work" && zip -qrX "out/$name.zip" "$name") ;;
	*) COPYFILE_DISABLE=1 tar -C "$work" "${as_root[@]}" -czf "$work/out/$name.tar.gz" "$name" ;;
	esac
	[[ $1 == linux ]] || return 0
	for format in deb rpm; do
		(cd "$work/$name" && RELEASE=$release ARCH=$2 "$work/nfpm" package -f "$source/packaging/nfpm.yaml" -p $format -t "$work/out" >/dev/null)
	done
}

as_root=(--uid 0 --gid 0 --numeric-owner) # the tar of BSD and macOS
[[ $(tar --version) != *GNU* ]] || as_root=(--owner 0 --group 0 --numeric-owner)
[[ ${targets[*]} != *linux/* ]] || GOBIN=$work go install -trimpath "$nfpm"
common_files "$work/common"
for target in "${targets[@]}"; do
	echo "building $target"
	package "${target%/*}" "${target#*/}"
done

cd "$work/out"
files=(*)
if command -v sha256sum >/dev/null; then sha256sum "${files[@]}"; else shasum -a 256 "${files[@]}"; fi >SHA256SUMS
rm -f "$dist"/kstate[-_][0-9]*.{tar.gz,zip,deb,rpm} # of earlier runs, which SHA256SUMS would not cover
mv ./* "$dist"
echo "kstate $release, commit $commit, is in $dist:"
printf '  %s\n' "${files[@]}" SHA256SUMS
