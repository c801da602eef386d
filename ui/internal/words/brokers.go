package words

import (
	"strings"
	"time"

	"kstate/model"
)

func BrokerState(b *model.BrokerStatus) string {
	return strings.TrimSuffix(b.State.Text()+", "+b.Behavior, ", ")
}

// LastSeen can follow the name of a broker. It is empty unless kstate saw it go down.
func LastSeen(gone model.Departure, seen bool) string {
	if !seen {
		return ""
	}
	return "was at " + EndpointText(gone.Broker.Endpoints) + " until " + gone.At.Format(time.TimeOnly)
}

// AskedAgo says how old the brokers' answers are; empty if there are none, or they are fresh.
func AskedAgo(f *model.Frame) string {
	const fresh = 10_000 // ms
	if f.Asking == nil || f.Asking.At == 0 || f.Now-f.Asking.At < fresh {
		return ""
	}
	return " (asked " + AgeText(f.Now-f.Asking.At) + " ago)"
}
