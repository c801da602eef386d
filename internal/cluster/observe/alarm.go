package observe

import (
	"errors"
	"strings"
	"time"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/zkwatch"
)

// alarmPeriod is how often a lasting alarm is shown again: an error stays on the screen
// for half a minute, or until a key is pressed.
const alarmPeriod = 20 * time.Second

// An alarm is a recurring warning that the dashboard isn't showing the cluster's real state. It is
// raised when the znodes are missing, unreadable or stale. It is also raised when a different
// cluster appears at the same address.
type alarm struct {
	text string
	at   time.Time
}

// update shows the given message as an error if the message is new or due to be repeated. An empty
// message clears the alarm.
func (a *alarm) update(out *reporter, text string) {
	if text == "" {
		*a = alarm{}
		return
	}
	if text != a.text || time.Since(a.at) > alarmPeriod {
		*a = alarm{text, time.Now()}
		out.notify(model.Error, text)
	}
}

// whyClusterIsNotShown returns the reason why the dashboard doesn't reflect the cluster, or "" if it does.
func (o *Observer) whyClusterIsNotShown() string {
	if st := o.opt.Conn.State(); st.Phase != zkwatch.Connected {
		if wrong, ok := errors.AsType[*zkwatch.WrongClusterError](st.Err); ok {
			return "another cluster is at this address, and kstate refuses it: " + model.Printable(wrong.Error())
		}
	}
	if o.cluster.Refused() {
		return "no permission to read anything, so the dashboard cannot show the cluster"
	}
	if blind := o.cluster.Coverage().Paths(state.Listings); len(blind) > 0 {
		return "no permission to read " + strings.Join(blind, ", ") + ", so the dashboard cannot show the whole cluster"
	}
	if _, there := o.cluster.Znode(model.BrokerIDsPath); !there {
		return model.BrokerIDsPath + " does not exist: there is no Kafka cluster here, the chroot is wrong, or ZooKeeper has lost its data"
	}
	if o.migration.offsetHasStopped(time.Now()) {
		return o.cluster.Outdated()
	}
	return ""
}
