#!/usr/bin/env bash
# Checks the alert rules, and the files that the timer writes, with promtool.
# .ci/run calls it as the stage "alerts".
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"
unset "${!KSTATE_@}"

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

promtool check rules kstate-alerts.yml
promtool test rules alerts-test.yml

go build -buildvcs=false -o "$work/kstate" ../../cmd/kstate
PATH=$work:$PATH

writes() { # TREE EXIT-CODE SAMPLE [FLAG...]
	local status=0
	./kstate-metrics "$work/kstate.prom" --tree "../../internal/cli/testdata/promised/$1.json" "${@:4}" || status=$?
	promtool check metrics <"$work/kstate.prom"
	((status == $2)) && grep -Fx "$3" "$work/kstate.prom" && return
	echo "$1: exit code $status; want $2 and the sample $3" >&2
	exit 1
}

writes healthy 0 'kstate_healthy 1'
writes offline 0 'kstate_healthy 0'
writes stuck 0 'kstate_topic_deletions_blocked 1'
writes missing 1 'kstate_up 0'
writes offline 0 'kstate_healthy{cluster="a"} 0' --cluster-label a
writes missing 1 'kstate_up{cluster="a"} 0' --cluster-label a
printf '#!/bin/sh\nexit 137\n' >"$work/kstate"
writes healthy 137 'kstate_up{cluster="a\"b"} 0' '--cluster-label=a"b'
