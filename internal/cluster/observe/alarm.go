package observe

import (
	"errors"
	"strings"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// alarmPeriod is how often a lasting alarm is repeated. The dashboard shows an error for only half a
// minute, or until a key is pressed.
const alarmPeriod = 20 * time.Second

// An alarm is a recurring warning that the dashboard isn't showing the cluster's real state. It is
// raised when the znodes are missing, unreadable or stale. It is also raised when a different
// cluster appears at the same address.
type alarm struct {
	text    string
	shownAt time.Time
}

// update shows the given message as an error if the message is new or due to be repeated. An empty
// message clears the alarm.
func (a *alarm) update(out *reporter, message string) {
	if message == "" {
		*a = alarm{}
		return
	}

	if message != a.text || time.Since(a.shownAt) > alarmPeriod {
		*a = alarm{text: message, shownAt: time.Now()}
		out.notify(model.Error, message)
	}
}

// whyClusterIsNotShown returns the reason why the dashboard doesn't reflect the cluster, or "" if it does.
func (o *Observer) whyClusterIsNotShown() string {
	if conn := o.opt.Conn.State(); conn.Phase != zkwatch.Connected {
		if wrong, ok := errors.AsType[*zkwatch.WrongClusterError](conn.Err); ok {
			return "another cluster is at this address, and kstate refuses it: " + text.Printable(wrong.Error())
		}
	}

	if o.cluster.Refused() {
		return "no permission to read anything, so the dashboard cannot show the cluster"
	}
	if unlistable := o.cluster.Coverage().Paths(state.Listings); len(unlistable) > 0 {
		paths := strings.Join(unlistable, ", ")
		return "no permission to read " + paths + ", so the dashboard cannot show the whole cluster"
	}

	if _, exists := o.cluster.Znode(znode.BrokerIDsPath); !exists {
		return znode.BrokerIDsPath +
			" does not exist: there is no Kafka cluster here, the chroot is wrong, or ZooKeeper has lost its data"
	}

	// After a migration, the KRaft controller stops copying its changes to ZooKeeper.
	if o.migration.offsetHasStopped(time.Now()) {
		return o.cluster.Outdated()
	}
	return ""
}
