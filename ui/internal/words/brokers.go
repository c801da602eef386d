package words

import (
	"strings"
	"time"

	"kstate/model"
)

func BrokerState(b *model.BrokerStatus) string {
	return strings.TrimSuffix(b.State.Text()+", "+b.Behavior, ", ")
}

// LastSeen says when and where a broker was last registered. It is empty unless kstate saw it go down.
func LastSeen(gone model.Departure, seen bool) string {
	if !seen {
		return ""
	}
	return "last seen at " + gone.At.Format(time.TimeOnly) + " on " + EndpointText(gone.Broker.Endpoints)
}

// AskedAgo says how old the brokers' answers are; empty if there are none, or they are fresh.
func AskedAgo(f *model.Frame) string {
	const fresh = 10_000 // ms
	if f.Asking == nil || f.Asking.At == 0 || f.Now-f.Asking.At < fresh {
		return ""
	}
	return " (queried " + AgeText(f.Now-f.Asking.At) + " ago)"
}
