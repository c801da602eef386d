package cli

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
)

// A doubt is a reason why the data that was read may be incomplete or stale. It doesn't stop the
// command, but the exit code is exitUnknown unless the command finds something worse.

// reportDoubt records a doubt and prints it, unless it is already known.
func (inv *invocation) reportDoubt(why string) {
	if !slices.Contains(inv.doubts, why) {
		inv.addDoubts(why)
		inv.doubtPrinted = true
		inv.notify(why)
	}
}

// addDoubts records doubts without printing them.
func (inv *invocation) addDoubts(reasons ...string) { inv.doubts = append(inv.doubts, reasons...) }

// reportQueryFailure reports the doubt that brokers could not be queried.
func (inv *invocation) reportQueryFailure(why string) {
	inv.queryFailure = why
	inv.reportDoubt(why)
}

// maxSilentAge is how old the data behind an answer may be before kstate says so.
const maxSilentAge = 10 * time.Second

// noteAge says how old an answer about a live cluster is, if querying the brokers took long.
func (inv *invocation) noteAge(answers state.BrokerAnswers, now time.Time) {
	age := now.Sub(time.UnixMilli(answers.At))
	if inv.has(zookeeperFlag) && answers.Asked() && age > maxSilentAge {
		const note = "this is the cluster as it was %v ago, because querying the brokers took that long"
		inv.notify(fmt.Sprintf(note, age.Round(time.Second)))
	}
}

// reportNoQuorum reports the doubt for a ZooKeeper server in read-only mode.
func (inv *invocation) reportNoQuorum(server string) {
	inv.reportDoubt(fmt.Sprintf("ZooKeeper %s has no quorum and is in read-only mode, so its data may be stale", server))
}

// uncertainResultError returns the error that replaces "nothing is wrong" if that is in doubt. It
// repeats the reason unless a person has just read it, because a program may see only this error.
func (inv *invocation) uncertainResultError(why string) error {
	alreadyPrinted := inv.doubtPrinted && slices.Contains(inv.doubts, why)
	if alreadyPrinted && !inv.hasAny(jsonFlag, formatFlag) {
		return source.Unknown(errors.New("no problems were found, but the result is uncertain for the reason above"))
	}
	return source.Unknown(errors.New("the readable znodes show no problems, but the check is incomplete: " + why))
}
