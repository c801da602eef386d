#!/usr/bin/env bash
# Restarts Kafka brokers one at a time, and stops rather than restart one unsafely.
#
#     KSTATE_ZOOKEEPER=zk1:2181/kafka bash rolling-restart.sh ./restart-broker 2 3 1
#
# ./restart-broker is your own program. It gets a broker's id, and restarts that broker.
# Name the controller last. kstate and jq must be on the PATH. Optional variables:
#
#     WAIT_SECONDS   how long to wait for each condition (default 1800)
#     IGNORE         problems to accept, as for kstate check --ignore, except under-replicated
set -euo pipefail

wait_seconds=${WAIT_SECONDS:-1800}
if (($# < 2)) || [[ ! $wait_seconds =~ ^(0|[1-9][0-9]*)$ ]]; then
	echo "usage: [WAIT_SECONDS=N] [IGNORE=KIND[:TOPIC],...] $0 RESTART_PROGRAM BROKER_ID..." >&2
	exit 64
fi
if [[ ${IGNORE-} =~ (^|,)[[:space:]]*under-replicated ]]; then
	echo "IGNORE must not have under-replicated: it is what shows that a broker has yet to catch up" >&2
	exit 64
fi
restart_program=$1
shift
order_file='' # has the original replica order while a broker is drained
answer=''     # what the last kstate command for a condition has printed

stop() {
	echo "STOPPED: $1" >&2
	if [[ -f $order_file ]]; then
		echo "Broker $broker may still be drained. Once it is in sync, run:" >&2
		printf '  kstate elect restore %q --ask-brokers\n' "$order_file" >&2
	fi
	exit 1
}

# An interrupted drain exits with 2. Without this trap, the script would go on after Ctrl-C.
trap 'stop interrupted' INT TERM

# ask runs kstate, and leaves its output in $answer.
ask() {
	answer=$(kstate "$@" 2>&1)
}

show_answer() {
	[[ -z $answer ]] || printf '%s\n' "$answer"
}

# wait_until CONDITION COMMAND... repeats the command until it exits with 0. Meanwhile, it
# prints an answer only if more than its numbers have changed.
wait_until() {
	local condition=$1 deadline=$((SECONDS + wait_seconds)) code announced=false shown=''
	shift
	while true; do
		code=0
		answer=''
		"$@" || code=$?
		case $code in
		0) show_answer; return 0 ;;
		2) ;; # no, or not yet
		3) ;; # kstate cannot tell, which never counts as a yes
		*) show_answer; stop "exit code $code while waiting until $condition" ;;
		esac

		if ((SECONDS >= deadline)); then
			show_answer
			stop "gave up waiting until $condition"
		fi
		$announced || echo "== waiting until $condition"
		announced=true
		[[ ${answer//[0-9]/} == "$shown" ]] || show_answer
		shown=${answer//[0-9]/}
		sleep 5
	done
}

# --ask-brokers overrides a KSTATE_ZOOKEEPER_ONLY or a context that would hide a hung broker.
check=(check --ask-brokers ${IGNORE:+--ignore "$IGNORE"})

# lasting FIELD ARGUMENT... repeats a failed check, and prints what its JSON lists in FIELD.
lasting() {
	local field=$1 json
	shift
	json=$(kstate "${check[@]}" "$@" --json 2>/dev/null) || true
	jq -rs ".[0]$field // [] | join(\",\")" <<<"$json"
}

# is_healthy ends the script if the cluster has a problem that no amount of waiting will end.
is_healthy() {
	local code=0 kinds
	ask "${check[@]}" || code=$?
	((code == 2)) || return "$code"

	kinds=$(lasting .waiting_does_not_help)
	if [[ -n $kinds ]]; then
		kstate audit --ask-brokers --severity warning || true # prints the remedies
		stop "waiting will not end $kinds. Fix that as shown above, or add it to IGNORE"
	fi
	return 2
}

# can_do_without ends the script if no amount of waiting will make the broker safe to stop.
can_do_without() {
	local code=0
	ask "${check[@]}" --if-down "$broker" || code=$?
	((code == 2)) || return "$code"

	if [[ -n $(lasting .if_down.waiting_does_not_help --if-down "$broker") ]]; then
		show_answer
		stop "the cluster cannot do without broker $broker"
	fi
	return 2
}

# broker_epoch prints a number that changes whenever the broker registers in ZooKeeper.
# It returns 2 while the broker is down.
broker_epoch() {
	local state
	state=$(kstate state --json) || return
	jq -e --argjson id "$broker" '.brokers[] | select(.id == $id and .state == "live") | .epoch' <<<"$state" || return 2
}

# may_stop also notes the broker's epoch, for has_restarted.
may_stop() {
	is_healthy && old_epoch=$(broker_epoch) && can_do_without
}

# The restart program may return before the broker has stopped, while the cluster still
# looks healthy. Only a new epoch shows that the restart has happened.
has_restarted() {
	local epoch
	epoch=$(broker_epoch) || return
	[[ $epoch != "$old_epoch" ]] || return 2
}

drain() {
	local code=0
	kstate elect drain --broker "$broker" --save "$order_file" --ask-brokers --yes || code=$?
	case $code in
	0) ;;
	2) ;; # some leaders have stayed; may_stop decides whether that matters
	*) stop "the drain of broker $broker exited with $code" ;;
	esac
}

# Find what would stop the run halfway, before anything is changed.
for program in kstate jq "$restart_program"; do
	command -v "$program" >/dev/null || stop "cannot run $program"
done
wait_until "the cluster is healthy" is_healthy
for broker; do
	[[ $broker =~ ^[0-9]+$ ]] || stop "$broker is not a broker id"
	wait_until "the cluster can do without broker $broker" can_do_without
done
order_dir=$(mktemp -d "$PWD/rolling-restart.XXXXXX")

for broker; do
	order_file=$order_dir/order-$broker.json
	drain
	wait_until "broker $broker may be stopped" may_stop

	echo "== restarting broker $broker"
	"$restart_program" "$broker" || stop "$restart_program $broker exited with $?"
	wait_until "broker $broker has restarted" has_restarted
	wait_until "the cluster is healthy again" is_healthy

	wait_until "broker $broker has its leaders back" ask elect restore "$order_file" --ask-brokers --yes
	rm "$order_file"
	echo "== broker $broker is done"
done
rmdir "$order_dir"
