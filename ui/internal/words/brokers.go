package words

import (
	"strings"
	"time"

	"kstate/model"
)

func BrokerState(b *model.BrokerStatus) string {
	return strings.TrimSuffix(b.State.Text()+", "+b.Behavior, ", ")
}

// LastSeen describes when a broker was last registered and what its endpoints were. The boolean
// argument says whether kstate saw the broker go down. If it is false, LastSeen returns "".
func LastSeen(gone model.Departure, seen bool) string {
	if !seen {
		return ""
	}
	return "last seen at " + gone.At.Format(time.TimeOnly) + " on " + EndpointText(gone.Broker.Endpoints)
}

// AskedAgo returns a suffix such as " (queried 2m ago)" that gives the age of the brokers' responses. It
// returns "" if the brokers haven't been queried or the responses are less than 10 seconds old.
func AskedAgo(f *model.Frame) string {
	const fresh = 10_000 // ms
	if f.Asking == nil || f.Asking.At == 0 || f.Now-f.Asking.At < fresh {
		return ""
	}
	return " (queried " + AgeText(f.Now-f.Asking.At) + " ago)"
}
